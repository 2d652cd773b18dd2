#include "gateway/launcher/compiler.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

#define MESSAGES_FILE "messages"
#define UNPACKED_FILE "unpacked"

enum {
	UNPACK_FACTOR = 4, /* the memory that decompression takes, for each byte of its result */
};

/* AddressSanitizer maps terabytes, so a program with it cannot start under a limit. */
#ifdef __SANITIZE_ADDRESS__
static const bool can_limit_memory = false;
#else
static const bool can_limit_memory = true;
#endif

static char *job_path(struct arena *a, const struct compiler_job *job, const char *file)
{
	return arena_printf(a, "%s/%s", job->dir, file);
}

/* ---- in the child ---- */

static bool hash_check(const struct compiler_job *job, const char *sum, struct err *err)
{
	if (!job->documents_sha256 || str_eq(sum, job->documents_sha256))
		return true;
	return err_set(err, ERR_CONFLICT, "%s (SHA-256 %.12s, expected %.12s)",
		job->member
			? "the bundle has other documents or hooks than the revision"
			: "the image has other documents or hooks than the API: update spec.image, or apply its documents",
		sum, job->documents_sha256);
}

/* Verifies the bundle, and returns the path of its plain text. Returns NULL on failure. */
static const char *bundle_prepare(struct arena *a, const struct compiler_job *job, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const size_t allowed = job->max_bytes / UNPACK_FACTOR;
	const size_t max = allowed > 0 && allowed < JSON_MAX_TEXT ? allowed : JSON_MAX_TEXT;
	const char *unpacked = job_path(a, job, UNPACKED_FILE);
	size_t n = 0;
	const char *bytes = file_read(tmp, job->bundle, max, &n, err);
	const char *text = bytes;

	if (!bytes)
		return NULL;
	if (!gzip_unpack(tmp, &text, &n, max, err)) {
		err_wrap(err, "the bundle");
		return NULL;
	}
	if (!hash_check(job, sha256_hex(tmp, text, n), err))
		return NULL;
	if (text == bytes)
		return job->bundle;
	return file_replace(tmp, unpacked, text, err) ? unpacked : NULL;
}

static void arguments_add(struct arena *a, struct vec *args, const char *first, const char *second)
{
	vec_add(a, args, arena_dup(a, first));
	vec_add(a, args, arena_dup(a, second));
}

/* Returns only on failure. */
static void toolkit_exec(const struct settings *s, const struct compiler_job *job, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *bundle = job->bundle ? bundle_prepare(a, job, err) : NULL;
	const char *conf = job_path(a, job, "conf");
	struct vec args = { 0 };

	if (job->bundle && !bundle)
		return;
	arguments_add(a, &args, s->toolkit, bundle ? "compile" : "listeners");
	arguments_add(a, &args, "--out", job->dir);
	if (bundle)
		arguments_add(a, &args, "--bundle", bundle);
	if (access(conf, F_OK) == 0)
		arguments_add(a, &args, "--conf", conf);
	vec_add(a, &args, NULL);
	if (job->max_bytes > 0 && can_limit_memory) {
		(void)setrlimit(RLIMIT_DATA, &(struct rlimit){ job->max_bytes, job->max_bytes });
		(void)setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 }); /* it aborts at the limit */
	}
	(void)execv(s->toolkit, (char **)args.at);
	err_set(err, ERR_UNAVAILABLE, "%s: %s", s->toolkit, strerrordesc_np(errno));
}

pid_t compiler_start(const struct settings *s, const struct compiler_job *job)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const pid_t pid = fork();
	struct err err = { .code = ERR_NONE };
	sigset_t none;

	if (pid != 0)
		return pid;
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	(void)alarm(job->max_seconds); /* the timer survives exec */
	const int messages = creat(job_path(a, job, MESSAGES_FILE), 0600);

	if (messages >= 0)
		(void)dup2(messages, STDERR_FILENO);
	toolkit_exec(s, job, &err);
	(void)fprintf(stderr, "%s\n", err.msg);
	_exit(err.code == ERR_CONFLICT ? EX_CONFIG : EXIT_FAILURE);
}

/* ---- in the launcher ---- */

/* Prints the toolkit's messages. After a failure, the first error is returned instead. */
static const char *messages_print(struct arena *a, const struct compiler_job *job, bool has_failed)
{
	const char *path = job_path(a, job, MESSAGES_FILE);
	const char *prefix = arena_printf(a, "toolkit: %s/", job->dir);
	const char *suffix = job->member ? arena_printf(a, ", member: %s", job->member) : "";
	const char *error = NULL;
	size_t n = 0;
	char *rest = file_read(a, path, JSON_MAX_TEXT, &n, &(struct err){ 0 });

	(void)unlink(path);
	while (!str_empty(rest)) {
		const char *line = strsep(&rest, "\n");

		if (has_failed && !error && !strstr(line, "warning: "))
			error = line;
		else
			(void)fprintf(stderr, "%s%s\n", line, suffix);
	}
	/* The copy of the stage has another path for each revision, and means nothing to a user. */
	return error && str_starts(error, prefix) ? error + strlen(prefix) : error;
}

bool compiler_conclude(const struct compiler_job *job, int status, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	const char *error = messages_print(a, job, code != 0);

	(void)unlink(job_path(a, job, UNPACKED_FILE));
	if (code == 128 + SIGALRM)
		return err_set(err, ERR_TIMEOUT,
			"the compiler did not finish within %u seconds: raise the gateway's CPU limit, or give the API its own gateway",
			job->max_seconds);
	if (code == 128 + SIGABRT && job->max_bytes > 0)
		return err_set(err, ERR_LIMIT,
			"the compiler needs more than %zu MiB: raise the gateway's memory limit, or give the API its own gateway",
			job->max_bytes >> 20);
	if (error)
		return err_set(err, code == EX_CONFIG ? ERR_CONFLICT : ERR_INVALID, "%s", error);
	return code == 0 ||
	       err_set(err, ERR_UNAVAILABLE,
		       "the compiler ended with status %d: check the gateway's memory limit", code);
}
