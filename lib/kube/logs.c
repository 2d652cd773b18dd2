#include "lib/kube/logs.h"

#include <stdio.h>

#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/kube/client.h"
#include "lib/kube/path.h"
#include "lib/kube/status.h"
#include "lib/kube/wire.h"

enum {
	MAX_READS = 1024, /* each has a connection */
	MAX_LINE = 1024 * 1024,
	MAX_UNREAD = 64 * 1024 * 1024,
	READ_TIMEOUT_MS = 120 * 1000,
	START_BYTES = 256, /* a timestamp, or an error message of the kubelet */
	STAMP_BYTES = sizeof("2026-12-24T18:00:00.123456789+01:00"),
};

struct kube_logs {
	struct arena *arena;
	struct wire *wire;
	struct vec logs; /* struct kube_log * */
	stream_fn *fn;
};

struct kube_log {
	struct kube_logs *all;
	struct ref pod;
	const char *container;
	void *arg;
	struct exchange *exchange; /* NULL unless a read is in progress */
	enum kube_log_part part;
	struct lines lines;
	struct err err;
	/* The newest timestamp so far. The timestamps of one log have a fixed width, so they can be
	 * compared as strings. */
	char last[STAMP_BYTES];
	char delivered[STAMP_BYTES]; /* the last timestamp that earlier reads delivered */
};

struct kube_logs *kube_logs_new(struct kube *k, stream_fn *fn)
{
	struct arena *a = arena_new();
	struct kube_logs *all = arena_alloc(a, sizeof(*all));

	*all = (struct kube_logs){ .arena = a, .fn = fn };
	all->wire = wire_new(&k->config, &k->token, k->user_agent, MAX_READS);
	return all;
}

void kube_logs_free(struct kube_logs *all)
{
	if (!all)
		return;
	vec_foreach (struct kube_log *, log, &all->logs)
		kube_log_stop(log);
	wire_free(all->wire);
	arena_free(all->arena);
}

struct kube_log *kube_logs_add(
	struct kube_logs *all, struct ref pod, const char *container, void *arg)
{
	struct arena *a = all->arena;
	struct kube_log *log = arena_alloc(a, sizeof(*log));

	log->all = all;
	log->pod = (struct ref){ KIND_POD, arena_dup(a, pod.ns), arena_dup(a, pod.name) };
	log->container = arena_dup(a, container);
	log->arg = arg;
	vec_add(a, &all->logs, log);
	return log;
}

/* Fails for a line without a timestamp. The kubelet sends such a line, with status 200, when it
 * cannot read a log. */
static bool line_check(struct span line, struct err *err)
{
	return line.n == 0 || (line.at[0] >= '0' && line.at[0] <= '9') ||
	       err_set(err, ERR_UNAVAILABLE, "%.*s", (int)line.n, line.at);
}

/* Passes a line to the callback without its timestamp. Lines that an earlier read has delivered are
 * skipped, because a resumed read overlaps with it. */
static bool line_deliver(void *arg, const char *text, size_t n, struct err *err)
{
	struct kube_log *log = arg;
	const struct span line = { text, n };
	const struct span stamp = span_before(line, ' ');
	const struct span rest = span_from(line, stamp.n + 1);
	char logged_at[STAMP_BYTES] = "";

	if (!line_check(line, err))
		return false;
	memcpy(logged_at, stamp.at, stamp.n < STAMP_BYTES ? stamp.n : STAMP_BYTES - 1);
	if (strcmp(logged_at, log->delivered) <= 0)
		return true;
	if (strcmp(logged_at, log->last) > 0)
		memcpy(log->last, logged_at, sizeof(logged_at));
	return log->all->fn(log->arg, rest.at, rest.n, err);
}

static bool part_is_start(enum kube_log_part part)
{
	return part == KUBE_LOG_START || part == KUBE_LOG_PREVIOUS_START;
}

void kube_log_read(struct kube_log *log, enum kube_log_part part, int64_t since_s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct request request = { .method = "GET",
		.accept = "*/*",
		.max_response = MAX_UNREAD,
		.timeout_ms = part == KUBE_LOG_FOLLOW ? 0 : READ_TIMEOUT_MS };
	struct str path;

	if (!path_object(a, log->pod, "log", &request.path, &log->err))
		return;
	path = path_begin(a, request.path);
	path_query(&path, "container", log->container);
	path_query(&path, "timestamps", "true");
	if (part_is_start(part))
		path_query(&path, "limitBytes", arena_printf(a, "%d", START_BYTES));
	else
		path_query(&path, "sinceTime",
			*log->last ? log->last : clock_rfc3339(a, since_s * 1000));
	if (part == KUBE_LOG_PREVIOUS || part == KUBE_LOG_PREVIOUS_START)
		path_query(&path, "previous", "true");
	path_query(&path, "follow", part == KUBE_LOG_FOLLOW ? "true" : NULL);
	request.path = path.ptr;
	log->part = part;
	memcpy(log->delivered, log->last, sizeof(log->last));
	lines_init(&log->lines, MAX_LINE, line_deliver, log);
	log->exchange = wire_start(log->all->wire, &request);
}

void kube_log_stop(struct kube_log *log)
{
	exchange_free(log->exchange);
	log->exchange = NULL;
	lines_free(&log->lines);
}

static void start_take(struct kube_log *log, struct span text)
{
	const struct span stamp = span_before(text, ' ');

	if (text.n > 0 && line_check(span_before(text, '\n'), &log->err) && stamp.n < STAMP_BYTES)
		(void)snprintf(log->last, sizeof(log->last), "%.*s", (int)stamp.n, stamp.at);
}

/* Delivers the lines that have arrived. Returns false if the read has ended or failed. */
static bool log_take(struct kube_log *log)
{
	struct exchange *x = log->exchange;

	/* After an error status, wait for the whole body, which contains the message. */
	if (x->status != 0 && status_code(x->status) != ERR_NONE)
		return !x->done || status_err(x->status, x->body.ptr, x->body.n, &log->err);
	/* Keep the previous read's error until this read has a response or has ended. */
	if (x->status != 0 || x->done)
		log->err = x->err;
	if (part_is_start(log->part)) {
		if (x->done)
			start_take(log, (struct span){ x->body.ptr, x->body.n });
		return !x->done;
	}
	if (!lines_feed(&log->lines, x->body.ptr, x->body.n, &log->err))
		return false;
	buffer_clear(&x->body);
	/* A last line without a line break may be an error message of the kubelet. */
	if (x->done)
		(void)line_check(
			span_of(log->lines.partial.n ? log->lines.partial.ptr : ""), &log->err);
	return !x->done;
}

void kube_logs_turn(struct kube_logs *all, int timeout_ms)
{
	wire_turn(all->wire, timeout_ms);
	vec_foreach (struct kube_log *, log, &all->logs)
		if (log->exchange && !log_take(log))
			kube_log_stop(log);
}

bool kube_log_is_reading(const struct kube_log *log)
{
	return log->exchange != NULL;
}

const char *kube_log_last_time(const struct kube_log *log)
{
	return *log->last ? log->last : NULL;
}

const struct err *kube_log_error(const struct kube_log *log)
{
	return log->err.code == ERR_NONE ? NULL : &log->err;
}
