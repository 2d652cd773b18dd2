#include "gateway/core/auth/claims.h"

#include "gateway/core/contract/field.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_NAMES = 1000,
	MAX_VALUE_BYTES = 8000, /* common servers refuse longer header lines */
};

bool claims_register(struct loader *l, const char *name)
{
	struct contract_words *names = &l->c->claims;

	for (size_t i = 0; i < names->n; i++)
		if (str_eq(names->at[i], name))
			return true;
	if (names->n == MAX_NAMES)
		return err_set(l->err, ERR_LIMIT, "more than %d different claims", MAX_NAMES);
	if (!names->at)
		names->at = arena_alloc(l->a, MAX_NAMES * sizeof(*names->at));
	names->at[names->n++] = name;
	return true;
}

/* The whole name goes first: many claims are URLs, which have dots. */
static const struct json *claim_find(struct arena *a, const struct json *v, const char *name)
{
	for (const char *dot; v && !json_get(v, name) && (dot = strchr(name, '.')); name = dot + 1)
		v = json_get(v, arena_dupn(a, name, (size_t)(dot - name)));
	return json_get(v, name);
}

/* NULL if it is too long. */
static const char *value_text(struct arena *a, const struct json *v)
{
	struct str s;

	str_init(&s, a, MAX_VALUE_BYTES);
	if (json_is_array(v)) {
		json_foreach (element, v) {
			const char *text = json_str(element);

			str_add(&s, text && !strpbrk(text, ",\"") ? text : json_text(a, element));
			str_add(&s, json_next(element) ? "," : "");
		}
	} else if (v && !json_is_null(v)) {
		str_add(&s, json_is_str(v) ? json_str(v) : json_text(a, v));
	}
	return s.overflow ? NULL : s.ptr;
}

void claims_select(struct arena *a, const struct contract *c, struct token *t)
{
	struct str s;

	if (c->claims.n == 0)
		return;
	str_init(&s, a, c->claims.n * (CONTRACT_MAX_TEXT + MAX_VALUE_BYTES + 2));
	for (size_t i = 0; i < c->claims.n; i++) {
		const char *name = c->claims.at[i];
		const char *text = value_text(a, claim_find(a, t->payload, name));

		if (str_empty(text))
			continue;
		str_addn(&s, name, strlen(name) + 1);
		str_addn(&s, text, strlen(text) + 1);
	}
	t->claims = (struct texts){ s.ptr, s.len };
}

struct span claim_text(const struct token *t, const char *name)
{
	if (!t)
		return span_of("");
	for (size_t at = 0; at < t->claims.bytes;) {
		const char *key = t->claims.at + at;
		const char *value = key + strlen(key) + 1;

		if (strcmp(key, name) == 0)
			return span_of(value);
		at += (size_t)(value - key) + strlen(value) + 1;
	}
	return span_of(strcmp(name, "sub") == 0 ? t->subject : "");
}
