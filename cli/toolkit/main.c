/* toolkit: compiles OpenAPI documents into a gateway's contract, shows, checks and proves it. */
#include <getopt.h>

#include "cli/manifests/commands.h"
#include "cli/manifests/files.h"
#include "cli/manifests/overlay_files.h"
#include "cli/manifests/report.h"
#include "cli/toolkit/prove.h"
#include "cli/toolkit/show.h"
#include "compiler/bundle.h"
#include "compiler/compile/compile.h"
#include "compiler/compile/defaults.h"
#include "compiler/policy/policy.h"
#include "compiler/toolkit.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/load.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	MAX_CONF_BYTES = 4 * 1024 * 1024,
	DEFAULT_WAIT_MS = 10000,
};

static const char help[] =
	"Compiles OpenAPI documents into the contract that a gateway enforces.\n"
	"\n"
	"  toolkit compile --swagger DIR --out DIR [--conf FILE] [--policy FILE] [--expect SHA256]\n"
	"      compile every document below DIR and write contract.json; with --policy take\n"
	"      rate limits from a policies.yaml; with --expect fail unless the SHA-256 of\n"
	"      contract.json is the given one\n"
	"  toolkit build DIR OUT [--conf FILE] [--policy FILE]\n"
	"      the same for a gateway without a cluster: gateway OUT serves what it makes\n"
	"  toolkit bundle --swagger DIR --out DIR [--conf FILE]\n"
	"      write documents.jsonl, the documents and scripts as an API's image has them;\n"
	"      compile reads it with --bundle FILE instead of --swagger\n"
	"  toolkit listeners --out DIR [--conf FILE]\n"
	"      write a contract.json without APIs, with which a shared gateway starts\n"
	"  toolkit check FILE|DIR|-... [--format text|json|sarif|github] [--strict] [--complete]\n"
	"      say what is wrong with documents and which objects they name; files may be\n"
	"        Kubernetes manifests; with --strict a warning fails, too; --complete warns of each\n"
	"        Security, RateLimiting, plan or SharedGateway that the files lack\n"
	"  toolkit diff OLD NEW [--strict] [--format text|json|sarif|github]\n"
	"        name the changes that break callers, and fail if there are any; OLD and NEW are\n"
	"        documents, manifests, or folders with both\n"
	"  toolkit overlay DOCUMENT OVERLAY...\n"
	"      print the document with the overlays applied\n"
	"  toolkit learn FOLDER ACCESS_LOG|-... [--document NAME]\n"
	"      print an overlay that admits the violations of calls that succeeded\n"
	"  toolkit show CONTRACT\n"
	"      print a contract for people\n"
	"  toolkit prove --contract FILE --url http://HOST:PORT [--wait SECONDS]\n"
	"      ask a running gateway whether it does what its contract says\n"
	"  toolkit --help | --version\n"
	"\n"
	"Exit status: 0 done, 1 the inputs are wrong, 2 wrong usage, 3 a file or the network failed.\n"
	"Messages go to standard error as file:line: path: what is wrong, what is expected.\n";

static int fail(int status, const struct err *err)
{
	(void)fprintf(stderr, "toolkit: %s\n", err->msg);
	return status;
}

static int misuse(const char *what)
{
	(void)fprintf(stderr, "toolkit: %s; see toolkit --help\n", what);
	return EXIT_USAGE;
}

/* ---- options ---- */

struct options {
	const char *swagger;
	const char *bundle;
	const char *conf;
	const char *policy;
	const char *out;
	const char *expect;
	const char *contract;
	const char *url;
	const char *wait;
	const char *format;
	const char *strict;
	const char *document;
	const char *complete;
	enum reach reach;
	bool is_for_laptop;
};

static bool parse(int argc, char **argv, struct options *ret)
{
	static const struct option longs[] = {
		{ "swagger", required_argument, NULL, 's' },
		{ "conf", required_argument, NULL, 'c' },
		{ "policy", required_argument, NULL, 'p' },
		{ "out", required_argument, NULL, 'o' },
		{ "expect", required_argument, NULL, 'e' },
		{ "contract", required_argument, NULL, 'k' },
		{ "url", required_argument, NULL, 'u' },
		{ "wait", required_argument, NULL, 'w' },
		{ "format", required_argument, NULL, 'f' },
		{ "strict", no_argument, NULL, 't' },
		{ "bundle", required_argument, NULL, 'b' },
		{ "document", required_argument, NULL, 'd' },
		{ "complete", no_argument, NULL, 'm' },
		{ 0 },
	};
	static const char letters[] = "scpoekuwftbdm";
	const char **at[] = { &ret->swagger, &ret->conf, &ret->policy, &ret->out, &ret->expect,
		&ret->contract, &ret->url, &ret->wait, &ret->format, &ret->strict, &ret->bundle,
		&ret->document, &ret->complete };
	int c;

	while ((c = getopt_long(argc, argv, "", longs, NULL)) != -1) {
		const char *found = strchr(letters, c);

		if (c == '?' || !found)
			return false;
		*at[found - letters] = optarg ? optarg : "";
	}
	return true;
}

/* ---- commands ---- */

static bool read_policies(
	struct arena *a, const char *path, struct toolkit_inputs *ret, struct err *err)
{
	struct policies *p = arena_alloc(a, sizeof(*p));
	size_t n;
	const char *text = file_read(a, path, MAX_CONF_BYTES, &n, err);
	const struct json *document;

	if (!text)
		return false;
	document = yaml_parse(a, text, n, NULL, err);
	if (!document || !policies_read(a, document, p, err))
		return err_wrap(err, "%s", path);
	ret->policies = p;
	return true;
}

/* Those beside the documents, unless the settings bring them. */
static bool read_scripts(
	struct arena *a, const char *folder, struct toolkit_inputs *ret, struct err *err)
{
	struct toolkit_document *scripts;

	if (ret->n_scripts > 0 || !path_is_folder(folder))
		return true;
	if (!scripts_read(a, folder, &scripts, &ret->n_scripts, err))
		return false;
	ret->scripts = scripts;
	return true;
}

static bool read_documents(
	struct arena *a, const struct options *o, struct toolkit_inputs *ret, struct err *err)
{
	struct toolkit_document *found;
	struct toolkit_inputs applied;
	struct vec files = { 0 };
	size_t n;

	if (!documents_load(a, o->swagger, o->reach, &found, &n, err))
		return false;
	for (size_t i = 0; i < n; i++)
		vec_add(a, &files, &found[i]);
	applied = overlay_files_apply(a, &files);
	ret->documents = applied.documents;
	ret->n_documents = applied.n_documents;
	return ret->n_documents > 0 ||
	       err_set(err, ERR_INVALID, "%s has only overlays; add their OpenAPI document",
		       o->swagger);
}

static bool read_conf(
	struct arena *a, const char *path, struct toolkit_inputs *ret, struct err *err)
{
	const char *text = "{}";
	size_t n = 2;

	if (path && !(text = file_read(a, path, MAX_CONF_BYTES, &n, err)))
		return false;
	return stage_read(a, text, n, ret, err) || err_wrap(err, "%s", path);
}

static bool read_inputs(
	struct arena *a, const struct options *o, struct toolkit_inputs *ret, struct err *err)
{
	if (!read_conf(a, o->conf, ret, err))
		return false;
	/* A pod compiles a bundle, and its validateRequests is the cluster's switch for all APIs.
	 */
	ret->settings.request_level = o->bundle ? VALIDATION_COMPATIBLE : VALIDATION_ENFORCE;
	ret->settings.forwards_health |= o->is_for_laptop;
	if (o->policy && !read_policies(a, o->policy, ret, err))
		return false;
	if (o->bundle) {
		size_t n;
		const char *text = file_read(a, o->bundle, BUNDLE_MAX_BYTES, &n, err);

		ret->is_accepted_revision = true; /* only the operator judges edits */
		return text && (bundle_read(a, text, ret, err) || err_wrap(err, "%s", o->bundle));
	}
	return read_documents(a, o, ret, err) && read_scripts(a, o->swagger, ret, err);
}

/* The library's messages advise Kubernetes objects. */
static void remedies_print(const struct toolkit_diagnostics *list)
{
	static const struct {
		const char *codes[2];
		const char *text;
	} remedies[] = {
		{ { "SecurityNotFound", "DefaultSecurityUsed" },
			"a Security is an entry of \"securities\" in the file of --conf" },
		{ { "TargetEndpointNotFound" },
			"a TargetEndpoint is an entry {name, url} of \"endpoints\" in the file of --conf" },
		{ { "PolicyNotFound" },
			"a RateLimiting is an entry of \"resourcePolicies\" in the file of --policy" },
		{ { "HookNotFound" }, "a script is a file in the folder of the documents" },
	};

	for (size_t i = 0; i < ARRAY_LEN(remedies); i++) {
		bool applies = false;

		vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
			applies |= str_eq(d->code, remedies[i].codes[0]) ||
				   str_eq(d->code, remedies[i].codes[1]);
		if (applies)
			(void)fprintf(stderr, "toolkit: without a cluster, %s\n", remedies[i].text);
	}
}

static int compile_as(struct arena *a, struct options o)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct toolkit_inputs in = { 0 };
	struct contract *c;
	struct err err;
	const char *text;
	const char *sum;

	if (!read_inputs(a, &o, &in, &err))
		return fail(exit_status_of(&err), &err);
	if (policy_defaults_are_unsettled(in.fields))
		in.fields = defaults_settle(a, &in, &(struct vec){ 0 });
	c = toolkit_compile(a, &in, &diagnostics);
	report_print(a, &diagnostics);
	if (!o.bundle)
		remedies_print(&diagnostics);
	if (!c)
		return EXIT_WRONG;
	text = toolkit_contract_text(a, c);
	sum = sha256_hex(a, text, strlen(text));
	if (o.expect && !str_eq(o.expect, sum)) {
		err_set(&err, ERR_INVALID,
			"the mounted inputs compile to contract %s, expected %.64s: they have changed "
			"since the build was requested",
			sum, o.expect);
		return fail(EXIT_WRONG, &err);
	}
	if (!folder_make(o.out, &err) || !file_write(a, arena_printf(a, "%s/contract.json", o.out),
						 text, strlen(text), &err))
		return fail(EXIT_FILES, &err);
	if (!o.bundle) /* a gateway starts, and standard output is its access log */
		(void)printf("%s\n", sum);
	return EXIT_SUCCESS;
}

static int compile(struct arena *a, int argc, char **argv)
{
	struct options o = { 0 };

	if (!parse(argc, argv, &o) || optind < argc || !o.swagger == !o.bundle || !o.out)
		return misuse("compile needs --swagger DIR and --out DIR");
	return compile_as(a, o);
}

static int build(struct arena *a, int argc, char **argv)
{
	struct options o = { 0 };

	if (!parse(argc, argv, &o) || optind + 2 != argc || o.swagger || o.out)
		return misuse(
			"build needs two directories: DIR with the documents, and OUT for the result");
	o.swagger = argv[optind];
	o.out = argv[optind + 1];
	o.reach = REACH_NEARBY;
	o.is_for_laptop = true;
	return compile_as(a, o);
}

static int bundle(struct arena *a, int argc, char **argv)
{
	struct toolkit_inputs in = { 0 };
	struct options o = { 0 };
	struct err err;
	const char *text;

	if (!parse(argc, argv, &o) || optind < argc || !o.swagger || !o.out)
		return misuse("bundle needs --swagger DIR and --out DIR");
	text = read_inputs(a, &o, &in, &err) ? bundle_text(a, &in, &err) : NULL;
	if (!text)
		return fail(exit_status_of(&err), &err);
	if (!folder_make(o.out, &err) ||
		!file_write(
			a, arena_printf(a, "%s/documents.jsonl", o.out), text, strlen(text), &err))
		return fail(EXIT_FILES, &err);
	return EXIT_SUCCESS;
}

static int listeners(struct arena *a, int argc, char **argv)
{
	struct toolkit_inputs in = { 0 };
	struct options o = { 0 };
	struct err err;
	const char *text;

	if (!parse(argc, argv, &o) || optind < argc || !o.out)
		return misuse("listeners needs --out DIR");
	if (!read_conf(a, o.conf, &in, &err))
		return fail(exit_status_of(&err), &err);
	text = toolkit_contract_text(a, compile_listeners(a, &in.settings));
	if (!folder_make(o.out, &err) ||
		!file_write(a, path_join(a, o.out, "contract.json"), text, strlen(text), &err))
		return fail(EXIT_FILES, &err);
	return EXIT_SUCCESS;
}

static int files_command(struct arena *a, int argc, char **argv, files_command_fn *run)
{
	struct options o = { 0 };

	if (!parse(argc, argv, &o))
		return misuse("unknown option");
	if (run == command_check && (o.conf || o.policy))
		return misuse(
			"check takes no --conf or --policy; toolkit build checks documents with them");
	return run(a, &(struct file_options){ "toolkit", argv + optind, (size_t)(argc - optind),
			      o.format, o.strict != NULL, o.document, o.complete != NULL });
}

static int show(struct arena *a, int argc, char **argv)
{
	struct contract *c;
	struct err err;

	if (argc != 2)
		return misuse("show needs a contract file");
	c = contract_load_file(a, argv[1], &err);
	if (!c)
		return fail(exit_status_of(&err), &err);
	(void)fputs(toolkit_show(a, c), stdout);
	return EXIT_SUCCESS;
}

static int prove(struct arena *a, int argc, char **argv)
{
	struct options o = { 0 };
	struct proof proof;
	struct contract *c;
	int wait_ms = DEFAULT_WAIT_MS;
	struct err err;

	if (!parse(argc, argv, &o) || optind < argc || !o.contract || !o.url)
		return misuse("prove needs --contract FILE and --url URL");
	if (o.wait) {
		int64_t seconds = 0;

		if (!integer_parse(span_of(o.wait), 0, 600, &seconds))
			return misuse("--wait takes 0 to 600 seconds");
		wait_ms = (int)seconds * 1000;
	}
	c = contract_load_file(a, o.contract, &err);
	if (!c || !toolkit_prove(a, c, o.url, wait_ms, &proof, &err))
		return fail(exit_status_of(&err), &err);
	(void)printf(
		"proved: /health, %zu secured operations, an unknown path; %zu open operations "
		"not called\n",
		proof.secured, proof.open);
	return EXIT_SUCCESS;
}

static const struct {
	const char *name;
	int (*run)(struct arena *a, int argc, char **argv);
} commands[] = {
	{ "compile", compile },
	{ "build", build },
	{ "bundle", bundle },
	{ "listeners", listeners },
	{ "show", show },
	{ "prove", prove },
};

/* apictl has them, too. */
static const struct {
	const char *name;
	files_command_fn *run;
} shared_commands[] = {
	{ "check", command_check },
	{ "diff", command_diff },
	{ "overlay", command_overlay },
	{ "learn", command_learn },
};

static bool asks_for_help(int argc, char **argv)
{
	for (int i = 1; i < argc; i++)
		if (str_eq(argv[i], "--help") || str_eq(argv[i], "-h"))
			return true;
	return argc > 1 && str_eq(argv[1], "help");
}

int main(int argc, char **argv)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *name = argc > 1 ? argv[1] : "";

	if (asks_for_help(argc, argv)) {
		(void)fputs(help, stdout);
		return EXIT_SUCCESS;
	}
	if (str_eq(name, "--version")) {
		(void)printf("toolkit %s, contract version %d\n", APIM_VERSION, CONTRACT_VERSION);
		return EXIT_SUCCESS;
	}
	for (size_t i = 0; i < ARRAY_LEN(commands); i++)
		if (str_eq(commands[i].name, name))
			return commands[i].run(a, argc - 1, argv + 1);
	for (size_t i = 0; i < ARRAY_LEN(shared_commands); i++)
		if (str_eq(shared_commands[i].name, name))
			return files_command(a, argc - 1, argv + 1, shared_commands[i].run);
	return misuse(*name ? "unknown command" : "a command is missing");
}
