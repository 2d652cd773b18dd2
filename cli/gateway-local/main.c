/* gateway-local runs a gateway without a cluster. The launcher (the program `gateway`) executes it
 * for `gateway FOLDER`. gateway-local compiles the folder, and starts the launcher again on the
 * result.
 *
 * With --watch, edits are applied to the running gateway. If an edit would need a new pod in a
 * cluster, a new gateway is started while the old one drains.
 */
#include <errno.h>
#include <ftw.h>
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/gateway-local/backends.h"
#include "cli/gateway-local/edit.h"
#include "cli/gateway-local/listeners.h"
#include "cli/gateway-local/process.h"
#include "cli/gateway-local/revoke.h"
#include "cli/gateway-local/source.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/load.h"
#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

enum {
	EXIT_USAGE = 2,
	WATCH_MS = 100,
	START_POLL_MS = 5,
	MAX_OPEN_FOLDERS = 8,
	NS_PER_MS = 1000 * 1000,
};

struct gateway {
	pid_t pid; /* 0 after the process has ended */
	const char *dir;
	/* The folder of the configuration in use; equals dir until an edit is applied. */
	const char *served_dir;
	const char *template; /* the settings that only a restart can change; see edit_template */
};

struct local {
	struct arena *arena;
	struct settings settings;
	struct source source;
	struct vec backends; /* const char *: the values of --backend */
	const char *mode;    /* "--check", "--prove", or NULL to serve */
	bool watch;
	const char *dir; /* temporary, with a folder for each gateway */
	struct listeners listeners;
	struct vec gateways;	 /* struct gateway * */
	struct gateway *current; /* NULL until the files are valid for the first time */
};

static int fail(const struct err *err)
{
	(void)fprintf(stderr, "gateway: %s\n", err->msg);
	return EXIT_FAILURE;
}

static int entry_remove(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

static void folder_remove(const char *path)
{
	(void)nftw(path, entry_remove, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
}

/* ---- one gateway ---- */

static unsigned int port_or(unsigned int setting, unsigned int of_contract)
{
	return setting ? setting : of_contract;
}

/* Opens the listening sockets in this process, so that they stay open when a gateway is replaced.
 * nginx inherits the descriptors that the variable NGINX lists. */
static bool listeners_share(struct arena *a, struct local *l, const struct contract *c,
	struct json *env, struct err *err)
{
	const struct settings *s = &l->settings;
	/* A port of 0 gets no socket. */
	const unsigned int ports[] = {
		s->https_only || json_get(env, "GATEWAY_HTTPS_ONLY")
			? 0
			: port_or(s->http_port, c->http_port),
		port_or(s->https_port, c->https_port),
		port_or(s->metrics_port, c->metrics_port),
		c->token_port ? port_or(s->token_port, c->token_port) : 0,
		s->redirect_to || json_get(env, "GATEWAY_REDIRECT_TO") ? s->redirect_port : 0,
	};

	if (!listeners_set(&l->listeners, s->bind, ports, ARRAY_LEN(ports), err))
		return false;
	json_set_str(a, env, "NGINX", listeners_text(a, &l->listeners));
	return true;
}

/* Waits for nginx's pid file, which shows that it has accepted its configuration. Returns false if
 * the process ends first. */
static bool gateway_await(struct arena *a, const struct gateway *g)
{
	const char *pid_file = arena_printf(a, "%s/run/nginx.pid", g->dir);
	siginfo_t info = { 0 };

	while (access(pid_file, F_OK) != 0) {
		/* WNOWAIT leaves an ended process for children_reap to collect. */
		if (waitid(P_PID, (id_t)g->pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
			info.si_pid != 0)
			return false;
		(void)nanosleep(
			&(struct timespec){ .tv_nsec = (long)START_POLL_MS * NS_PER_MS }, NULL);
	}
	return true;
}

static void urls_print(const struct settings *s, const struct contract *c)
{
	for (size_t i = 0; i < c->n_apis; i++)
		(void)fprintf(stderr, "gateway: serving %s %s at https://%s:%u%s\n",
			c->apis[i].title, c->apis[i].version, s->bind ? s->bind : "localhost",
			port_or(s->https_port, c->https_port), c->apis[i].base_path);
}

/* Starts a gateway on the compiled files in `dir`, and lets the previous gateway drain. Returns an
 * exit status. */
static int gateway_start(
	struct local *l, const char *dir, const struct contract *c, const struct json *variables)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *launcher = settings_sibling(a, "gateway");
	struct gateway *g = arena_alloc(l->arena, sizeof(*g));
	struct json *env = json_dup(a, variables);
	struct err err;

	g->dir = g->served_dir = dir;
	g->template = arena_dup(l->arena, edit_template(a, c, env, dir));
	if (l->watch && !listeners_share(a, l, c, env, &err))
		return fail(&err);
	g->pid = process_start(l->mode ? (const char *[]){ launcher, l->mode, g->dir, NULL }
				       : (const char *[]){ launcher, g->dir, NULL },
		env);
	if (g->pid < 0)
		return EXIT_FAILURE;
	vec_add(l->arena, &l->gateways, g);
	/* With --watch, a gateway that fails to start must not replace the current one. Without it,
	 * the process becomes the current one anyway, so that `serve` returns its exit status. */
	if (!l->mode && gateway_await(a, g))
		urls_print(&l->settings, c);
	else if (l->watch)
		return EXIT_FAILURE;
	if (l->current)
		(void)kill(l->current->pid, SIGQUIT);
	l->current = g;
	return EXIT_SUCCESS;
}

static int gateway_edit(struct local *l, const char *dir, const struct contract *c)
{
	struct gateway *g = l->current;
	const struct edit edit = { .gateway_dir = g->dir,
		.served_dir = g->served_dir,
		.dir = dir,
		.metrics_fd = listeners_find(
			&l->listeners, port_or(l->settings.metrics_port, c->metrics_port)) };
	struct err err;

	if (!edit_apply(&edit, &err))
		return fail(&err);
	if (g->served_dir != g->dir)
		folder_remove(g->served_dir);
	g->served_dir = dir;
	urls_print(&l->settings, c);
	return EXIT_SUCCESS;
}

/* Compiles the source into `dir`, and applies the result to the running gateway if possible.
 * Otherwise it starts a new gateway. Returns an exit status. */
static int source_serve(struct local *l, const char *dir)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *env = json_object(a);
	const int status = source_compile(a, &l->source, dir, env);
	const struct contract *c;
	struct err err;

	if (status != 0)
		return status;
	c = contract_load_file(a, arena_printf(a, "%s/contract.json", dir), &err);
	if (!c || !backends_redirect(a, &l->backends, c, env, &err))
		return fail(&err);
	/* Apply the edit in place if no setting that needs a restart has changed. */
	if (l->current && str_eq(l->current->template, edit_template(a, c, env, dir)))
		return gateway_edit(l, dir, c);
	return gateway_start(l, dir, c, env);
}

/* Serves the source if it is valid, and otherwise applies only its revocations. Returns an exit
 * status. */
static int roll_out(struct local *l)
{
	const char *dir = mkdtemp(arena_printf(l->arena, "%s/XXXXXX", l->dir));
	struct err err;
	int status;

	if (!dir) {
		(void)fprintf(stderr, "gateway: %s: %s\n", l->dir, strerrordesc_np(errno));
		return EXIT_FAILURE;
	}
	status = source_serve(l, dir);
	if (status != 0) {
		folder_remove(dir);
		if (l->current && !revocations_apply(&l->source, l->current->dir, &err))
			(void)fail(&err);
		(void)fprintf(stderr, "gateway: %s\n",
			l->current ? "the edit is not applied; the last valid state is served"
			: l->watch ? "not started; waiting for an edit"
				   : "not started");
	}
	return status;
}

/* ---- all gateways ---- */

/* Reaps all children, including the orphans that PID 1 inherits. Sets *ret_status if the current
 * gateway has ended. */
static void children_reap(struct local *l, int *ret_status)
{
	int status;

	for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
		vec_foreach (struct gateway *, g, &l->gateways) {
			if (g->pid != pid)
				continue;
			g->pid = 0;
			folder_remove(g->dir);
			folder_remove(g->served_dir);
			if (g == l->current)
				*ret_status = process_exit_status(status);
		}
}

/* Debounces edits. Editors save in several steps, so the files must be unchanged for one
 * interval. */
struct watch {
	char seen[2 * SHA256_BYTES + 1];
	bool is_pending;
};

static void watch_poll(struct local *l, struct watch *w)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *version = source_version(a, &l->source);
	const char *sum = sha256_hex(a, version, strlen(version));

	if (!str_eq(sum, w->seen)) {
		memcpy(w->seen, sum, sizeof(w->seen));
		w->is_pending = true;
	} else if (w->is_pending) {
		w->is_pending = false;
		(void)roll_out(l);
	}
}

/* The main loop: forwards signals to the current gateway, and polls for edits with --watch. Returns
 * the exit status when that gateway has ended. */
static int serve(struct local *l, const sigset_t *signals)
{
	const struct timespec interval = { .tv_nsec = (long)WATCH_MS * NS_PER_MS };
	struct watch watch = { .is_pending = false };
	int status = l->watch ? EXIT_SUCCESS : roll_out(l);

	/* Run until the current gateway ends. If none has started, --watch waits for valid
	 * files. */
	while (l->current ? l->current->pid != 0 : l->watch) {
		/* The result is a signal's number, or -1 if the interval passes without a
		 * signal. */
		const int number = sigtimedwait(signals, NULL, l->watch ? &interval : NULL);

		if (number == SIGCHLD)
			children_reap(l, &status);
		else if (number > 0 && l->current)
			(void)kill(l->current->pid, number);
		else if (number < 0 && l->watch)
			watch_poll(l, &watch);
		if (number == SIGTERM || number == SIGINT || number == SIGQUIT)
			l->watch = false;
	}
	/* Stop the earlier gateways that are still draining. */
	vec_foreach (const struct gateway *, g, &l->gateways)
		if (g->pid != 0 && kill(g->pid, SIGINT) == 0)
			(void)waitpid(g->pid, NULL, 0);
	return status;
}

static bool options_parse(int argc, char **argv, struct local *l)
{
	static const struct option options[] = {
		{ "watch", no_argument, NULL, 'w' },
		{ "backend", required_argument, NULL, 'b' },
		{ "api", required_argument, NULL, 'a' },
		{ "check", no_argument, NULL, 'c' },
		{ "prove", no_argument, NULL, 'p' },
		{ 0 },
	};

	for (int c; (c = getopt_long(argc, argv, "", options, NULL)) != -1;)
		if (c == 'w')
			l->watch = true;
		else if (c == 'b')
			vec_add(l->arena, &l->backends, optarg);
		else if (c == 'a')
			l->source.api = optarg;
		else if (c == 'c' || c == 'p')
			l->mode = c == 'c' ? "--check" : "--prove";
		else
			return false;
	l->source.path = argv[optind];
	return optind + 1 == argc && !(l->watch && l->mode);
}

static bool local_init(struct local *l, struct err *err)
{
	unsigned char seed[SHA256_BYTES];

	if (!settings_read(&l->settings, err))
		return false;
	if (access(l->source.path, F_OK) != 0)
		return err_set(
			err, ERR_NOT_FOUND, "%s: %s", l->source.path, strerrordesc_np(errno));
	if (getrandom(seed, sizeof(seed), 0) != (ssize_t)sizeof(seed))
		return err_set(err, ERR_UNAVAILABLE, "cannot get random bytes");
	l->source.key_seed = hex(l->arena, seed, sizeof(seed));
	l->source.toolkit = l->settings.toolkit;
	l->dir = mkdtemp(arena_dup(l->arena, "/tmp/gateway-XXXXXX"));
	return l->dir || err_set(err, ERR_UNAVAILABLE, "/tmp: %s", strerrordesc_np(errno));
}

int main(int argc, char **argv)
{
	static const int numbers[] = { SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGCHLD };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct local l = { .arena = a, .source.arena = a };
	sigset_t signals;
	struct err err;
	int status;

	if (!options_parse(argc, argv, &l)) {
		(void)fputs("gateway: wrong usage; see gateway --help\n", stderr);
		return EXIT_USAGE;
	}
	(void)sigemptyset(&signals);
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++)
		(void)sigaddset(&signals, numbers[i]);
	(void)sigprocmask(SIG_BLOCK, &signals, NULL);
	if (!local_init(&l, &err)) {
		(void)fail(&err);
		return EXIT_USAGE;
	}
	status = serve(&l, &signals);
	folder_remove(l.dir);
	return status;
}
