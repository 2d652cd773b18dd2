#include "cli/apictl/top/calls.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	MAX_CALLS = 2000000, /* about 500 MB */
	BATCH_CALLS = 1024,
};

/* Calls that are freed together. */
struct call_batch {
	struct call_batch *older;
	struct arena *arena;
	int64_t last_s;
	size_t n;
	struct logged_call calls[BATCH_CALLS];
};

static struct call_batch *batch_with_room(struct calls *c)
{
	struct call_batch *b = c->newest;
	struct arena *a;

	if (b && b->n < BATCH_CALLS)
		return b;
	a = arena_new();
	b = arena_alloc(a, sizeof(*b));
	b->arena = a;
	b->older = c->newest;
	c->newest = b;
	return b;
}

static const char *text_copy(struct arena *a, const struct json *line, const char *key)
{
	return arena_dup(a, json_get_str(line, key));
}

static struct call_key operation_key(struct arena *a, const struct json *line)
{
	const char *operation = text_copy(a, line, "operation");
	const char *title = json_get_str(line, "api");
	const char *version = json_get_str(line, "version");

	return (struct call_key){ operation ? operation : "(no operation)",
		title ? arena_printf(a, "%s %s", title, version ? version : "") : NULL };
}

static struct call_key caller_key(struct arena *a, const struct log_line *line)
{
	const bool is_user = json_get_str(line->fields, "user") != NULL;

	return (struct call_key){ arena_dup(a, log_line_caller(line)),
		is_user ? text_copy(a, line->fields, "application") : NULL };
}

/* Fills *ret from a line of the access log. A call that the gateway refused without asking a
 * backend gets the latency -1, which keeps it out of the percentiles. */
static void call_read(struct arena *a, const struct log_line *from, struct logged_call *ret)
{
	const struct json *line = from->fields;
	const char *reason = text_copy(a, line, "reason");
	const char *backend = text_copy(a, line, "backend");
	const char *limit_key = text_copy(a, line, "limit_key");

	ret->time_s = from->time_s;
	ret->status = (int)json_get_int(line, "status", 0);
	ret->upstream_ms = json_get_int(line, "upstream_ms", -1);
	ret->ms = json_get_int(line, "ms", 0);
	ret->keys[BY_API] = (struct call_key){ arena_dup(a, from->api), from->from->ns };
	ret->keys[BY_OPERATION] = operation_key(a, line);
	ret->keys[BY_CALLER] = caller_key(a, from);
	ret->keys[BY_EJECTION].name = text_copy(a, line, "ejected");
	if (ret->upstream_ms >= 0)
		ret->keys[BY_BACKEND].name = backend ? backend : "(the only backend)";
	if (!reason || ret->status < 400)
		return;
	ret->keys[BY_REFUSAL] = (struct call_key){ reason, text_copy(a, line, "limit") };
	ret->refused = limit_key ? limit_key : ret->keys[BY_CALLER].name;
	ret->detail = text_copy(a, line, "detail");
	if (ret->upstream_ms < 0)
		ret->ms = -1;
}

bool calls_add(struct calls *c, const struct log_line *line, struct err *err)
{
	struct call_batch *b;

	if (!line->api)
		return true;
	if (c->n >= MAX_CALLS)
		return err_set(err, ERR_LIMIT,
			"the period has more than %d calls: choose a shorter one with --since",
			MAX_CALLS);
	b = batch_with_room(c);
	b->last_s = line->time_s > b->last_s ? line->time_s : b->last_s;
	call_read(b->arena, line, &b->calls[b->n++]);
	c->n++;
	return true;
}

struct vec calls_since(struct arena *a, const struct calls *c, int64_t since_s)
{
	struct vec ret = { 0 };

	for (struct call_batch *b = c->newest; b; b = b->older)
		for (size_t i = 0; i < b->n; i++)
			if (b->calls[i].time_s >= since_s)
				vec_add(a, &ret, &b->calls[i]);
	return ret;
}

void calls_forget(struct calls *c, int64_t since_s)
{
	for (struct call_batch **at = &c->newest; *at;) {
		struct call_batch *b = *at;

		if (b->last_s >= since_s) {
			at = &b->older;
			continue;
		}
		*at = b->older;
		c->n -= b->n;
		arena_free(b->arena);
	}
}

void calls_clear(struct calls *c)
{
	calls_forget(c, INT64_MAX);
}
