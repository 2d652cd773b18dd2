/* apictl: manages APIs on Kubernetes and in portals. Also the plugins kubectl-apim, kubectl-add and
 * kubectl-update, and apimcli, the first name of the original client. */
#include <time.h>
#include <unistd.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/help.h"
#include "cli/apictl/cli/installer.h"
#include "cli/apictl/cluster/change.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/kube/kube.h"

enum {
	EXIT_USAGE = 2
};

/* ---- from words to a command ---- */

static bool is_help(const char *word)
{
	return str_eq(word, "--help") || str_eq(word, "-h") || str_eq(word, "help");
}

/* *ret_words: how many words the command's name takes. NULL: no such command. */
static const struct command *find(int argc, char **argv, int *ret_words)
{
	const char *noun = argc > 1 ? argv[1] : NULL;

	for (size_t i = 0; argc > 0 && i < commands_n; i++) {
		const struct command *c = &commands[i];

		if (!str_eq(argv[0], c->verb))
			continue;
		*ret_words = c->noun ? 2 : 1;
		if (!c->noun || str_eq(noun, c->noun) || (c->plural && str_eq(noun, c->plural)))
			return c;
		if (noun && is_help(noun))
			return c;
	}
	return NULL;
}

/* The verb that stands in the name of a plugin: kubectl-add. NULL for our own name and
 * kubectl-apim. */
static const char *plugin_verb(const char *argv0)
{
	const char *slash = strrchr(argv0, '/');
	const char *name = slash ? slash + 1 : argv0;

	if (str_eq(name, "kubectl-add"))
		return "add";
	return str_eq(name, "kubectl-update") ? "update" : NULL;
}

static const char kubectl_hint[] = " After 'apictl set --mode k8s', kubectl's commands work too.";

static int usage_error(const char *text, const struct command *c)
{
	(void)fprintf(stderr, "error: %s\nSee 'apictl %s%s%s --help'.%s\n", text, c->verb,
		c->noun ? " " : "", c->noun ? c->noun : "", c->kubectl ? kubectl_hint : "");
	return EXIT_USAGE;
}

/* Returns whether the word is "", or a flag such as "--namespace=". */
static bool value_is_empty(const char *word)
{
	return !*word || (word[0] == '-' && str_eq(strchr(word, '='), "="));
}

/* Returns only if there is no kubectl, or if a deletion has an empty value, which kubectl would
 * replace with the current namespace or context. */
static int run_kubectl(struct arena *a, int argc, char **argv)
{
	char **line = arena_alloc(a, ((size_t)argc + 2) * sizeof(*line));
	bool is_deletion = false, has_empty_value = false;

	line[0] = arena_dup(a, "kubectl");
	for (int i = 0; i < argc; i++) {
		line[i + 1] = argv[i];
		is_deletion = is_deletion || str_eq(argv[i], "delete");
		has_empty_value = has_empty_value || value_is_empty(argv[i]);
	}
	if (is_deletion && has_empty_value) {
		(void)fprintf(stderr,
			"error: an argument is empty: check the shell variable that it comes from\n");
		return EXIT_USAGE;
	}
	(void)execvp(line[0], line);
	(void)fprintf(stderr, "error: kubectl cannot be run; is it installed and on the PATH?\n");
	return EXIT_FAILURE;
}

/* `list` alone is a mistake; `get pods` is not. */
static bool verb_is_for_kubectl(const char *verb)
{
	bool is_ours = false;

	for (size_t i = 0; i < commands_n; i++)
		if (str_eq(commands[i].verb, verb)) {
			if (commands[i].kubectl)
				return true;
			is_ours = true;
		}
	return !is_ours;
}

/* `top pods`, `explain pods`, `logs POD`, `diff -k FOLDER`, `diff -f FILE` */
static bool noun_is_for_kubectl(const struct command *c, const struct args *args)
{
	struct span rest = span_of(c->kubectl_nouns), word;
	const char *noun = args->names.n == 1 ? args->names.at[0] : args->name;

	if (c->run_offline && args->names.n == 0 && args->files.n > 0)
		return true;
	if (c->kubectl_word && noun && args->files.n == 0)
		return !str_starts(noun, "api/") && !str_starts(noun, "sharedgateway/");
	while (c->kubectl_nouns && noun && span_next(&rest, ' ', &word))
		if (span_is(word, noun))
			return true;
	return false;
}

static void print_nouns(const char *verb)
{
	const char *before = ": expected ";

	for (size_t i = 0; i < commands_n; i++)
		if (str_eq(commands[i].verb, verb)) {
			(void)fprintf(stderr, "%s%s %s", before, verb, commands[i].noun);
			before = ", ";
		}
}

static int unknown(struct arena *a, int argc, char **argv)
{
	const char *noun = argc > 1 && argv[1][0] != '-' ? argv[1] : NULL;
	const bool is_for_kubectl = verb_is_for_kubectl(argv[0]);
	const char *advice = installer_advice(argv[0]);

	if (advice) {
		(void)fprintf(stderr, "error: %s\n", advice);
		return EXIT_USAGE;
	}
	if (is_for_kubectl && set_mode_is_kubernetes(a))
		return run_kubectl(a, argc, argv);
	if (argv[0][0] == '-')
		(void)fprintf(stderr, "error: expected a command before the flag %s", argv[0]);
	else
		(void)fprintf(stderr, "error: unknown command \"%s%s%s\"", argv[0], noun ? " " : "",
			noun ? noun : "");
	print_nouns(argv[0]);
	(void)fprintf(stderr, "\nSee 'apictl --help'.%s\n", is_for_kubectl ? kubectl_hint : "");
	return EXIT_USAGE;
}

/* ---- running ---- */

/* As kubectl words it. */
static void print_cluster_error(const struct err *err)
{
	static const char *const words[] = {
		[ERR_NOT_FOUND] = "Error from server (NotFound)",
		[ERR_CONFLICT] = "Error from server (Conflict)",
		[ERR_DENIED] = "Error from server (Forbidden)",
		[ERR_ENDING] = "Error from server (Forbidden)",
		[ERR_TIMEOUT] = "error: the API server does not answer in time",
		[ERR_UNAVAILABLE] = "error: the API server cannot be reached",
	};
	const char *word = err->code < ARRAY_LEN(words) ? words[err->code] : NULL;

	if (str_ends(err->msg, " already exists"))
		word = "Error from server (AlreadyExists)";
	(void)fprintf(stderr, "%s: %s\n", word ? word : "error", err->msg);
	/* The second is what a server says that has not one kind of the group. */
	if (strstr(err->msg, "could not find the requested resource") ||
		strstr(err->msg, "404 page not found"))
		(void)fprintf(stderr,
			"The cluster has no CustomResourceDefinition for APIs: kubectl apply -f deploy/crds/\n");
}

static void pause_ms(int ms)
{
	const struct timespec t = { ms / 1000, (ms % 1000) * 1000000L };

	(void)nanosleep(&t, NULL);
}

static void free_kube(struct kube **k)
{
	kube_free(*k);
}

static bool run_in_cluster(
	struct cli *cli, const struct command *c, const struct args *args, struct err *err)
{
	struct kube_options options = { .kubeconfig = args->kubeconfig,
		.context = args->context,
		.user_agent = "apictl/" APIM_VERSION };
	AUTO(free_kube) struct kube *kube = kube_new(&options, err);

	if (!kube) {
		const struct err why = *err;
		const bool is_missing =
			why.code == ERR_NOT_FOUND && !args->kubeconfig && !args->context;

		/* Not the code, which would name a server. */
		return err_set(err, ERR_INVALID, "%.400s%s", why.msg,
			is_missing ? ": name the cluster's kubeconfig with --kubeconfig=FILE" : "");
	}
	cli->client = kube;
	cli->kube = kube_ops(kube);
	if (!cli->ns)
		cli->ns = kube_default_namespace(kube);
	if (args->dry_run)
		kube_set_dry_run(kube);
	if (c->run_all && args->all_namespaces)
		return c->run_all(cli, args, err);
	return c->reports ? change_run(cli, c->run, args, err) : c->run(cli, args, err);
}

static int run(struct arena *a, const struct command *c, const struct args *args)
{
	const struct clock_ops clock = clock_real();
	command_fn *instead = c->run_offline && args->files.n == 0 ? c->run_offline
			      : args->environment		   ? c->run_portal
			      : args->files.n > 0		   ? c->run_files
								   : NULL;
	const bool in_cluster = (c->cluster && !instead) || (c->run_all && args->all_namespaces);
	struct cli cli = { .arena = a, .ns = args->ns, .out = stdout, .pause = pause_ms };
	struct err err;

	cli.now_s = clock.now_ms(clock.self) / 1000;
	if (in_cluster ? run_in_cluster(&cli, c, args, &err)
		       : (instead ? instead : c->run)(&cli, args, &err))
		return cli.status;
	(void)fflush(stdout); /* in a log, the error comes last */
	if (cli.is_misused)
		return usage_error(err.msg, c);
	if (in_cluster)
		print_cluster_error(&err);
	else
		(void)fprintf(stderr, "error: %s\n", err.msg);
	return EXIT_FAILURE;
}

/* `login k8s` and `login -e k8s` are the same. */
static void settle_environment(struct arena *a, const struct command *c, struct args *args)
{
	if (!str_eq(c->operand, "ENV"))
		return;
	if (args->environment)
		vec_add(a, &args->names, arena_dup(a, args->environment));
	else if (args->names.n > 0)
		args->environment = args->names.at[0];
}

static size_t kind_length(const char *word)
{
	return word && str_starts(word, "api/") && !str_eq(word, "api/") ? strlen("api/") : 0;
}

/* Turns api/NAME into NAME wherever the command expects an API. A path may begin with api/ too. */
static void settle_api_names(const struct command *c, struct args *args)
{
	const bool takes_paths = c->run_offline && args->files.n == 0;
	const bool is_for_portal_api = strstr(c->flags, ONE_API) != NULL;

	if (args->api)
		args->api += kind_length(args->api);
	if ((!c->cluster && !is_for_portal_api) || c->operand || takes_paths)
		return;
	if (args->name)
		args->name += kind_length(args->name);
	vec_foreach (char *, word, &args->names)
		args->names.at[word_i] = word + kind_length(word);
}

/* `delete api/NAME` is `delete api NAME`, unless the line is for kubectl. */
static const struct command *find_by_kind(struct arena *a, int argc, char **argv, int *ret_words)
{
	const struct command *c;

	if (argc < 2 || kind_length(argv[1]) == 0)
		return NULL;
	c = find(2, (char *[]){ argv[0], arena_dup(a, "api") }, ret_words);
	*ret_words = 1;
	return c && c->kubectl && set_mode_is_kubernetes(a) ? NULL : c;
}

static bool is_complete(const struct command *c, const struct args *args, struct err *err)
{
	if (c->required && !args_have(c->required, args, err))
		return false;
	if (c->operand)
		return args->names.n == 1 ||
		       err_set(err, ERR_INVALID, "expected one %s, but got %zu arguments",
			       c->operand, args->names.n);
	return c->takes_words || !args->names.n ||
	       err_set(err, ERR_INVALID, "unexpected argument \"%s\"",
		       (const char *)args->names.at[0]);
}

/* `apictl list --help` is about all commands of that verb. */
static int print_verb_help(const char *verb)
{
	for (size_t i = 0, printed = 0; i < commands_n; i++) {
		if (!str_eq(commands[i].verb, verb))
			continue;
		if (printed++)
			(void)printf("\n");
		help_print(&commands[i], stdout);
	}
	return EXIT_SUCCESS;
}

/* The original clients take these before the command as well. They move to the end. */
static void move_common_flags(struct arena *a, int argc, char **argv)
{
	char **line = arena_alloc(a, ((size_t)argc + 1) * sizeof(*line));
	int n = 0;

	while (n < argc && (str_eq(argv[n], "-k") || str_eq(argv[n], "--insecure") ||
				   str_eq(argv[n], "--verbose")))
		n++;
	for (int i = 0; i < argc; i++)
		line[i] = argv[(i + n) % argc];
	for (int i = 0; i < argc; i++)
		argv[i] = line[i];
}

/* `help add api` is `add api --help`. */
static void move_help(struct arena *a, int argc, char **argv)
{
	if (!is_help(argv[0]))
		return;
	for (int i = 1; i < argc; i++)
		argv[i - 1] = argv[i];
	argv[argc - 1] = arena_dup(a, "--help");
}

/* argv[0..argc-1]: all behind the program's name. */
static int apictl(struct arena *a, int argc, char **argv)
{
	const struct command *c;
	struct args args;
	struct err err;
	int words = 0;

	move_common_flags(a, argc, argv);
	if (argc == 0 || (argc == 1 && is_help(argv[0]))) {
		help_print_all(stdout);
		return EXIT_SUCCESS;
	}
	move_help(a, argc, argv);
	if (str_eq(argv[0], "--version"))
		argv[0] = arena_dup(a, "version");
	c = find(argc, argv, &words);
	if (!c)
		c = find_by_kind(a, argc, argv, &words);
	if (!c)
		return unknown(a, argc, argv);
	if (words == 2 && is_help(argv[1]))
		return print_verb_help(c->verb);
	if (!args_parse(a, argc - words, argv + words, c->flags, &args, &err) ||
		(c->reports && !change_check_args(c->run, &args, &err)))
		return c->kubectl && set_mode_is_kubernetes(a) ? run_kubectl(a, argc, argv)
							       : usage_error(err.msg, c);
	if (noun_is_for_kubectl(c, &args) && set_mode_is_kubernetes(a))
		return run_kubectl(a, argc, argv);
	if (args.help) {
		help_print(c, stdout);
		return EXIT_SUCCESS;
	}
	settle_environment(a, c, &args);
	settle_api_names(c, &args);
	return is_complete(c, &args, &err) ? run(a, c, &args) : usage_error(err.msg, c);
}

/* So that a script does not go on with half a file. */
static int end_output(int status)
{
	if (fflush(stdout) == 0 && !ferror(stdout))
		return status;
	(void)fprintf(stderr, "error: standard output cannot be written; is the disk full?\n");
	return EXIT_FAILURE;
}

int main(int argc, char **argv)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *verb = plugin_verb(argc > 0 ? argv[0] : "");
	char **line = arena_alloc(a, ((size_t)argc + 2) * sizeof(*line));
	int n = 0;

	if (verb)
		line[n++] = arena_dup(a, verb);
	for (int i = 1; i < argc; i++)
		line[n++] = argv[i];
	return end_output(apictl(a, n, line));
}
