#include "gateway/launcher/build.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "gateway/launcher/folder.h"
#include "gateway/launcher/prepare.h"
#include "gateway/launcher/settings.h"
#include "gateway/launcher/supervise.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

static int wait_for(pid_t pid)
{
	int status;

	if (pid < 0)
		return EXIT_FAILURE;
	while (waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			return EXIT_FAILURE;
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static pid_t start(struct arena *a, struct vec *args)
{
	char **argv;
	pid_t pid;

	vec_add(a, args, NULL);
	argv = (char **)args->at;
	pid = fork();
	if (pid == 0) {
		sigset_t none;

		(void)sigemptyset(&none);
		(void)sigprocmask(SIG_SETMASK, &none, NULL);
		(void)execv(argv[0], argv);
		(void)fprintf(stderr, "build-gateway: %s: %s\n", argv[0], strerrordesc_np(errno));
		_exit(127);
	}
	return pid;
}

static void add(struct arena *a, struct vec *args, const char *text)
{
	vec_add(a, args, arena_dup(a, text));
}

static void add_option(struct arena *a, struct vec *args, const char *option, const char *value)
{
	add(a, args, option);
	add(a, args, value);
}

/* Returns a socket that is bound to a free port, or -1. The port is 0 on failure. */
static int port_reserve(unsigned int *ret_port)
{
	struct sockaddr_in address = { .sin_family = AF_INET,
		.sin_addr = { htonl(INADDR_LOOPBACK) } };
	socklen_t n = sizeof(address);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	*ret_port = 0;
	if (fd >= 0 && bind(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
		getsockname(fd, (struct sockaddr *)&address, &n) == 0)
		*ret_port = ntohs(address.sin_port);
	return fd;
}

/* Chooses ports that were free a moment ago. Each is held until all are known, because the kernel
 * could otherwise offer one twice. */
static void ports_choose(struct settings *s)
{
	const int sockets[] = { port_reserve(&s->http_port), port_reserve(&s->https_port),
		port_reserve(&s->metrics_port), port_reserve(&s->token_port) };

	for (size_t i = 0; i < ARRAY_LEN(sockets); i++)
		if (sockets[i] >= 0)
			(void)close(sockets[i]);
}

/* Whichever of two processes ends first. */
static pid_t first_to_end(pid_t one, pid_t other)
{
	siginfo_t info = { 0 };

	while (waitid(P_ALL, 0, &info, WEXITED | WNOWAIT) == 0 || errno == EINTR) {
		if (info.si_pid == one || info.si_pid == other)
			return info.si_pid;
		(void)waitpid(info.si_pid, NULL, 0); /* an orphan that came to us as PID 1 */
	}
	return one;
}

static int prove(struct arena *a, const struct settings *s, pid_t nginx)
{
	struct vec args = { 0 };
	pid_t prover;

	add(a, &args, s->toolkit);
	add(a, &args, "prove");
	add_option(a, &args, "--contract", s->contract);
	add_option(a, &args, "--url", arena_printf(a, "http://127.0.0.1:%u", s->http_port));
	prover = start(a, &args);
	if (prover > 0 && first_to_end(prover, nginx) == nginx) {
		(void)kill(prover, SIGKILL);
		(void)wait_for(prover);
		return EXIT_FAILURE; /* nginx has said why */
	}
	return wait_for(prover);
}

/* A directory of its own, which goes again: a gateway may be running with the usual one, or the
 * file system become an image. */
static bool make_run_dir(struct arena *a, struct settings *s)
{
	char *dir = arena_dup(a, "/tmp/gateway-XXXXXX");

	s->run_dir = mkdtemp(dir);
	if (!s->run_dir)
		(void)fprintf(stderr, "gateway: /tmp: %s\n", strerrordesc_np(errno));
	return s->run_dir != NULL;
}

int build_check(struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const args[] = { "-t", "-q", "-e", "stderr", "-p" };
	struct vec argv = { 0 };
	int status = EXIT_FAILURE;

	if (!make_run_dir(a, s))
		return EXIT_FAILURE;
	add(a, &argv, s->nginx);
	for (size_t i = 0; i < ARRAY_LEN(args); i++)
		add(a, &argv, args[i]);
	add(a, &argv, s->run_dir);
	add_option(a, &argv, "-c", arena_printf(a, "%s/nginx.conf", s->run_dir));
	if (prepare(s))
		status = wait_for(start(a, &argv));
	folder_remove(s->run_dir);
	return status;
}

int build_prove(struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	int status = EXIT_FAILURE;
	pid_t nginx;

	s->quiet = true;
	s->workers = 1;
	s->bind = "127.0.0.1";
	s->https_only = 0;
	ports_choose(s);
	if (!make_run_dir(a, s))
		return EXIT_FAILURE;
	nginx = prepare(s) ? supervise_start(s) : -1;
	if (nginx > 0) {
		status = prove(a, s, nginx);
		(void)kill(nginx, SIGTERM);
		(void)wait_for(nginx);
	}
	folder_remove(s->run_dir);
	return status;
}

/* expected: NULL or "" checks nothing. */
static bool bundle_has_hash(
	const char *path, const char *expected, const char *message, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text, *sum;
	size_t n;

	if (str_empty(expected))
		return true;
	text = file_read(a, path, JSON_MAX_TEXT, &n, err);
	if (!text)
		return false;
	sum = sha256_hex(a, text, n);
	return str_eq(sum, expected) ||
	       err_set(err, ERR_CONFLICT, "%s (SHA-256 %.12s, expected %.12s)", message, sum,
		       expected);
}

/* The first arguments of a command of the toolkit. */
static struct vec toolkit_command(struct arena *a, const struct settings *s, const char *command,
	const char *conf, const char *out)
{
	struct vec args = { 0 };

	add(a, &args, s->toolkit);
	add(a, &args, command);
	add_option(a, &args, "--out", out);
	if (access(conf, R_OK) == 0)
		add_option(a, &args, "--conf", conf);
	return args;
}

static int build_run(struct settings *s, const char *in, const char *out)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *conf = arena_printf(a, "%s/mgwconf/micro-gw.conf", in);
	const char *bundle = arena_printf(a, "%s/documents.jsonl", out);
	const char *contract_sha256 = getenv("CONTRACT_SHA256");
	struct vec args = toolkit_command(a, s, "bundle", conf, out);
	struct err err;
	int status;

	add_option(a, &args, "--swagger", arena_printf(a, "%s/swagger", in));
	status = wait_for(start(a, &args));
	if (status != 0)
		return status;
	if (!bundle_has_hash(bundle, getenv("DOCUMENTS_SHA256"),
		    "the documents or hooks have changed since the build was requested", &err)) {
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
		return EXIT_FAILURE;
	}
	args = toolkit_command(a, s, "compile", conf, out);
	add_option(a, &args, "--bundle", bundle);
	if (!str_empty(contract_sha256))
		add_option(a, &args, "--expect", contract_sha256);
	status = wait_for(start(a, &args));
	if (status != 0)
		return status;
	s->contract = arena_printf(a, "%s/contract.json", out);
	return build_prove(s);
}

int build(struct settings *s, const char *in, const char *out)
{
	const char *path = getenv("PROOF_PIPE");
	int status;
	int fd;

	if (str_empty(path))
		return build_run(s, in, out);
	(void)mkfifo(path, 0600); /* the reader may have been first */
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0) {
		(void)fprintf(stderr, "gateway: PROOF_PIPE %s: %s\n", path, strerrordesc_np(errno));
		return EXIT_FAILURE;
	}
	status = build_run(s, in, out);
	if (status == 0 && write(fd, "\n", 1) != 1)
		status = EXIT_FAILURE;
	(void)close(fd);
	return status;
}
