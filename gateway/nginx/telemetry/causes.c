#include "gateway/nginx/telemetry/causes.h"

#include "gateway/schema/violation.h"
#include "gateway/shared/text.h"
#include "lib/base/vec.h"

enum {
	MAX_TEXT = 500,
	MAX_CAUSE = 6 * MAX_TEXT, /* five texts and their keys */
};

/* A JSON array in the log line. */
struct list {
	const char *opening; /* the array's key, with its comma and bracket */
	const char *start;
	char *at;
	const char *end;
};

/* Writes `before`, which ends with an opening quote, and then the escaped text and a closing quote.
 * Writes nothing if text is NULL. Returns the new position. */
static char *member_write(char *at, const char *before, const char *text)
{
	if (!text)
		return at;
	at = mempcpy(at, before, strlen(before));
	at = text_json(at, at + MAX_TEXT, span_of(text));
	*at = '"';
	return at + 1;
}

/* Appends the JSON text that ends at text_end, unless it does not fit or is already listed. */
static void item_add(struct list *l, const char *text, const char *text_end)
{
	const char *before = l->at == l->start ? l->opening : ",";
	const size_t n = (size_t)(text_end - text);

	if (l->end - l->at > (ptrdiff_t)(strlen(before) + n) &&
		!memmem(l->start, (size_t)(l->at - l->start), text, n))
		l->at = mempcpy(text_add(l->at, l->end, before), text, n);
}

static char *list_close(const struct list *l)
{
	return l->at == l->start ? l->at : text_add(l->at, l->end, "]");
}

/* Appends one violation as a JSON object. */
static void cause_add(
	struct list *l, const char *key, const struct violation *v, const struct violation_cause *c)
{
	char text[MAX_CAUSE];
	char *at = member_write(text, key, c->part ? c->part : *v->place ? v->place : "body");

	at = member_write(at, ",\"schema\":\"", c->location);
	at = member_write(at, ",\"keyword\":\"", v->rule);
	at = member_write(at, ",\"member\":\"", c->member);
	at = member_write(at, ",\"got\":\"", c->got);
	*at++ = '}';
	item_add(l, text, at);
}

char *causes_write(char *at, const char *end, const struct violations *of_request,
	const struct violations *of_response)
{
	struct list l = { ",\"causes\":[", at, at, end };

	for (size_t i = 0; i < of_request->n; i++)
		cause_add(&l, "{\"request\":\"", &of_request->at[i], &of_request->causes[i]);
	for (size_t i = 0; i < of_response->n; i++)
		cause_add(&l, "{\"response\":\"", &of_response->at[i], &of_response->causes[i]);
	return list_close(&l);
}

char *repeated_lists_write(char *at, const char *end, const struct vec *names)
{
	struct list l = { ",\"repeated_lists\":[", at, at, end };
	char text[MAX_TEXT + sizeof("\"\"")];

	vec_foreach (const char *, name, names)
		item_add(&l, text, member_write(text, "\"", name));
	return list_close(&l);
}
