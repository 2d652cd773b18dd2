/* gateway: starts nginx with a contract, and ends it well. As build-gateway: makes a contract and
 * proves it. */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "gateway/core/contract/setting.h"
#include "gateway/launcher/build.h"
#include "gateway/launcher/mounted.h"
#include "gateway/launcher/prepare.h"
#include "gateway/launcher/settings.h"
#include "gateway/launcher/stage.h"
#include "gateway/launcher/supervise.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/version.h"

enum {
	EXIT_USAGE = 2
};

static const char help[] =
	"Serves the APIs of a contract.\n"
	"\n"
	"  gateway [DIR]             serve, until SIGTERM\n"
	"  gateway FOLDER|FILE       serve an API from its manifests and OpenAPI documents\n"
	"      --watch               apply each valid edit\n"
	"      --backend [HOST=]URL  send the calls for all backends, or for that one, to URL\n"
	"      --api NAME            choose one of several APIs\n"
	"                            Documents without manifests are compiled with GATEWAY_CONF\n"
	"                            (/etc/gateway/conf.yaml) and GATEWAY_POLICY (/etc/gateway/policies.yaml).\n"
	"  gateway --prepare [DIR]   write nginx.conf and what it needs, for nginx -e stderr -c\n"
	"  gateway --check [DIR]     load the contract and check the configuration, as at the start\n"
	"  gateway --prove [DIR]     start on a free local port and let toolkit prove it\n"
	"  gateway --help | --version\n"
	"  build-gateway IN OUT\n"
	"                            compile IN/swagger to OUT/contract.json and prove it\n"
	"\n"
	"DIR is what toolkit build made: its contract.json is served, its run is written to.\n"
	"Settings are environment variables, here with their defaults:\n";

static int serve(struct settings *s)
{
	const struct mounted mounted = mounted_read(s);
	pid_t nginx;

	supervise_block_signals();
	if (!prepare(s))
		return EXIT_FAILURE;
	stage_start(s);
	nginx = supervise_start(s);
	return nginx < 0 ? EXIT_FAILURE : supervise(s, nginx, &mounted);
}

static int prepare_only(struct settings *s)
{
	if (!prepare(s))
		return EXIT_FAILURE;
	return printf("%s/nginx.conf\n", s->run_dir) < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}

static int print_help(struct settings *s)
{
	(void)s;
	(void)fputs(help, stdout);
	for (size_t i = 0; i < setting_variables_n; i++) {
		const struct setting_variable *v = &setting_variables[i];

		(void)printf("  %s=%s\n      %s\n", v->variable,
			v->default_text ? v->default_text : "", v->meaning);
	}
	return ferror(stdout) ? EXIT_FAILURE : EXIT_SUCCESS;
}

static int print_version(struct settings *s)
{
	(void)s;
	return puts("gateway " APIM_VERSION) < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}

static const struct {
	const char *option;
	int (*run)(struct settings *s);
} modes[] = {
	{ "--prepare", prepare_only },
	{ "--check", build_check },
	{ "--prove", build_prove },
	{ "--help", print_help },
	{ "--version", print_version },
};

static int misuse(void)
{
	(void)fputs("gateway: wrong usage; see gateway --help\n", stderr);
	return EXIT_USAGE;
}

/* Manifests or documents, and not the output of toolkit build. */
static bool is_source(const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	return access(path, F_OK) == 0 &&
	       access(arena_printf(a, "%s/contract.json", path), F_OK) != 0;
}

static int local_exec(char **argv)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *program = settings_sibling(a, "gateway-local");

	(void)execv(program, argv);
	(void)fprintf(stderr, "gateway: %s: %s\n", program, strerrordesc_np(errno));
	return EXIT_FAILURE;
}

int main(int argc, char **argv)
{
	const char *name = argc > 0 ? argv[0] : "gateway";
	int (*run)(struct settings * s) = serve;
	struct settings s;
	struct err err;
	int at;

	if (!settings_read(&s, &err)) {
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
		return EXIT_USAGE;
	}
	if (str_ends(name, "build-gateway"))
		return argc == 3 ? build(&s, argv[1], argv[2]) : misuse();
	for (size_t i = 0; argc > 1 && i < ARRAY_LEN(modes); i++)
		if (str_eq(argv[1], modes[i].option))
			run = modes[i].run;
	at = run == serve ? 1 : 2;
	if ((run == serve || run == build_check || run == build_prove) &&
		(argc > at + 1 || (argc > at && is_source(argv[at]))))
		return local_exec(argv);
	if (argc > at + 1 || (argc > at && argv[at][0] == '-'))
		return misuse();
	if (run == serve)
		(void)fputs(GATEWAY_START_LINE, stderr);
	if (argc == at && run != print_help && run != print_version &&
		(s.members_dir || (access(s.contract, F_OK) != 0 && access(s.bundle, F_OK) == 0)))
		return stage_compile_and_run(&s, run);
	if (argc > at && !settings_of_directory(&s, argv[at], &err)) {
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
		return EXIT_USAGE;
	}
	return run(&s);
}
