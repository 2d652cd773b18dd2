#include "gateway/launcher/compilation.h"

#include <errno.h>
#include <signal.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "gateway/launcher/cgroup.h"
#include "gateway/launcher/compiler.h"
#include "gateway/launcher/folder.h"
#include "gateway/launcher/settings.h"
#include "gateway/launcher/snapshot.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"

enum {
	FIRST_RETRY_MS = 15 * 1000, /* a compilation may have failed for lack of memory or disk */
	LONGEST_RETRY_MS = 240 * 1000,
	MAX_NAME = 64,
};

enum lane {
	LANE_QUICK,
	LANE_SLOW,
	LANES,
};

/* The limits for named members. The API of a dedicated pod has none. */
static const struct {
	unsigned int seconds;
	size_t memory_eighths; /* of the pod's limit */
} lane_limits[LANES] = {
	[LANE_QUICK] = { 2, 1 }, [LANE_SLOW] = { 20, 3 }, /* well within a pod's startup probe */
};

struct compilation {
	struct compilation *next;
	struct arena *arena;
	size_t n_holds;
	const char *inputs_sha256;
	int64_t bundle_bytes;
	struct compiler_job job;
	struct offered offered;
	struct err err;
	bool has_result;
	bool is_prepared; /* its folder and its environment exist */
	bool is_root;

	enum lane lane;
	pid_t pid;	/* 0 unless it is running */
	int64_t due_ms; /* when it is to start, or -1 */
	int64_t retry_ms;
};

/* The launcher has one thread. */
static struct compilation *compilations; /* oldest first */
static struct compilation *running[LANES];

/* ---- lifetime ---- */

static const char *inputs_sha256(struct arena *a, const struct revision_files *in)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct span environment = span_of(in->environment);
	const char *text = arena_printf(tmp, "%s\n%s\n%s\n%zu\n%s%s", span_of(in->member).at,
		span_of(in->name).at, span_of(in->documents_sha256).at, environment.n,
		environment.at, span_of(in->conf).at);

	return sha256_hex(a, text, strlen(text));
}

static int64_t bundle_bytes(const struct revision_files *in)
{
	struct stat st;

	return in->bundle && stat(in->bundle, &st) == 0 ? st.st_size : -1;
}

/* Checks a revision's name, which must be safe as the value of a header. */
static bool name_check(const char *name, struct err *err)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

	return !name || (strlen(name) <= MAX_NAME && name[strspn(name, letters)] == '\0') ||
	       err_set(err, ERR_INVALID,
		       "revision: is \"%.100s\", expected at most %d letters, digits and \"._-\"",
		       name, MAX_NAME);
}

static bool inputs_store(struct compilation *c, const struct revision_files *in, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *conf = arena_printf(tmp, "%s/conf", c->job.dir);

	if (mkdir(c->job.dir, 0750) != 0 && errno != EEXIST)
		return err_set(err, ERR_UNAVAILABLE, "%s: %s", c->job.dir, strerrordesc_np(errno));
	(void)unlink(conf);
	if (in->conf && !file_replace(tmp, conf, in->conf, err))
		return false;
	return !in->environment ||
	       offered_environment_write(c->arena, &c->offered, in->environment, err);
}

static void result_set(struct compilation *c, bool ok)
{
	c->offered.error = ok ? NULL : c->err.msg;
	c->has_result = true;
	c->due_ms = -1;
}

/* Queues the compilation, unless its inputs are invalid or cannot be stored. */
static void compilation_queue(struct compilation *c, const struct revision_files *in)
{
	if (!c->is_prepared)
		c->is_prepared = name_check(in->name, &c->err) && inputs_store(c, in, &c->err);
	c->bundle_bytes = bundle_bytes(in);
	c->due_ms = 0;
	if (!c->is_prepared)
		result_set(c, false);
}

static struct compilation *compilation_new(const struct revision_files *in, const char *dir)
{
	struct arena *a = arena_new();
	struct compilation *c = arena_alloc(a, sizeof(*c));
	struct compilation **end = &compilations;

	c->arena = a;
	c->inputs_sha256 = inputs_sha256(a, in);
	c->job = (struct compiler_job){ .member = arena_dup(a, in->member),
		.dir = arena_dup(a, dir),
		.bundle = arena_dup(a, in->bundle),
		.documents_sha256 = arena_dup(a, in->documents_sha256) };
	c->offered.name = arena_dup(a, in->name);
	c->offered.contract = arena_printf(a, "%s/contract.json", dir);
	c->lane = in->member ? LANE_QUICK : LANE_SLOW;
	c->retry_ms = FIRST_RETRY_MS;
	while (*end)
		end = &(*end)->next;
	*end = c;
	compilation_queue(c, in);
	return compilation_hold(c);
}

static const char *revisions_dir(struct arena *a, const struct settings *s)
{
	return arena_printf(a, "%s/revisions", s->run_dir);
}

struct compilation *compilation_ensure(const struct settings *s, const struct revision_files *in)
{
	static unsigned long long n_folders;
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *sum = inputs_sha256(tmp, in);

	for (struct compilation *c = compilations; c; c = c->next) {
		if (!str_eq(c->inputs_sha256, sum))
			continue;
		/* A repaired bundle need not wait for the next retry. */
		if (c->offered.error && (!c->is_prepared || c->bundle_bytes != bundle_bytes(in)))
			compilation_queue(c, in);
		return compilation_hold(c);
	}
	(void)mkdir(revisions_dir(tmp, s), 0750); /* inputs_store reports a failure */
	return compilation_new(
		in, arena_printf(tmp, "%s/%llu", revisions_dir(tmp, s), ++n_folders));
}

static int child_await(pid_t pid)
{
	int status = W_EXITCODE(EXIT_FAILURE, 0);

	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	return status;
}

struct compilation *compilation_run_root(
	const struct settings *s, const struct revision_files *in, struct err *err)
{
	struct compilation *c = compilation_new(in, s->run_dir);

	c->is_root = true;
	if (c->is_prepared) {
		const int status = child_await(compiler_start(s, &c->job));

		result_set(c, compiler_conclude(&c->job, status, &c->err));
	}
	if (!c->offered.error)
		return c;
	*err = c->err;
	compilation_release(c);
	return NULL;
}

struct compilation *compilation_hold(struct compilation *c)
{
	if (c)
		c->n_holds++;
	return c;
}

void compilation_release(struct compilation *c)
{
	struct compilation **link = &compilations;

	if (!c || --c->n_holds > 0)
		return;
	if (c->pid > 0) {
		(void)kill(c->pid, SIGKILL);
		(void)child_await(c->pid);
		running[c->lane] = NULL;
	}
	while (*link != c)
		link = &(*link)->next;
	*link = c->next;
	if (!c->is_root)
		folder_remove(c->job.dir);
	arena_free(c->arena);
}

bool compilation_is_pending(const struct compilation *c)
{
	return c && !c->has_result;
}

struct offered compilation_result(const struct compilation *c)
{
	return c ? c->offered : (struct offered){ 0 };
}

bool compilations_are_stored(void)
{
	for (const struct compilation *c = compilations; c; c = c->next)
		if (!c->is_prepared && c->err.code == ERR_UNAVAILABLE)
			return false;
	return true;
}

void compilations_clean(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	folder_remove(revisions_dir(a, s));
}

/* ---- lanes ---- */

/* The limit is read each time, because Kubernetes can resize a running pod. */
static size_t memory_limit_bytes(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (s->memory_mib > 0)
		return (size_t)s->memory_mib << 20;
	return (size_t)cgroup_memory_find(a, "/sys/fs/cgroup", "/proc/self/cgroup").mib << 20;
}

static void compilation_start(const struct settings *s, struct compilation *c)
{
	pid_t pid;

	if (c->job.member) {
		c->job.max_seconds = lane_limits[c->lane].seconds;
		c->job.max_bytes = memory_limit_bytes(s) / 8 * lane_limits[c->lane].memory_eighths;
	}
	pid = compiler_start(s, &c->job);
	if (pid < 0)
		return; /* it remains due */
	c->pid = pid;
	running[c->lane] = c;
}

void compilations_start(const struct settings *s, int64_t now_ms)
{
	for (enum lane lane = 0; lane < LANES; lane++) {
		struct compilation *first = NULL;

		/* First attempts are due at 0, and so go before retries. */
		for (struct compilation *c = compilations; c && !running[lane]; c = c->next)
			if (c->lane == lane && c->due_ms >= 0 &&
				(!first || c->due_ms < first->due_ms))
				first = c;
		if (first && first->due_ms <= now_ms)
			compilation_start(s, first);
	}
}

bool compilations_reap(pid_t pid, int status, int64_t now_ms)
{
	struct compilation *c = compilations;

	while (c && c->pid != pid)
		c = c->next;
	if (!c)
		return false;
	c->pid = 0;
	running[c->lane] = NULL;
	/* Any failure may be due to the limits, since libraries report a lack of memory in many
	 * ways. */
	if (status != 0 && c->lane == LANE_QUICK) {
		c->lane = LANE_SLOW;
		return false;
	}
	result_set(c, compiler_conclude(&c->job, status, &c->err));
	if (c->offered.error) {
		c->due_ms = now_ms + c->retry_ms;
		c->retry_ms = MIN(2 * c->retry_ms, LONGEST_RETRY_MS);
	}
	return true;
}
