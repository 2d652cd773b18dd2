/* Looks up claims in a token's JSON payload, and caches them as text in token.claims. That buffer
 * holds NUL-terminated strings, in which names and values alternate. */
#include "gateway/core/auth/jwt/claims.h"

#include "gateway/core/contract/field.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_NAMES = 1000,
	MAX_VALUE_BYTES = 8000, /* common servers refuse longer header lines */
};

bool claims_register(struct loader *l, struct contract_words *names, const char *name)
{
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

static const struct json *member_find(const struct json *object, struct span key)
{
	json_foreach (member, json_is_object(object) ? object : NULL)
		if (span_is(key, json_key(member)))
			return member;
	return NULL;
}

/* Follows a dotted path. The whole name is tried first, because many claims are URLs, which contain
 * dots. Each value of the token is visited at most once, and JSON_MAX_DEPTH bounds the
 * recursion. */
static const struct json *path_follow(const struct json *v, const char *name, bool *is_hidden)
{
	const struct json *found = json_get(v, name);

	/* A path cannot look inside a list or a string, which might contain the claim. */
	*is_hidden |= !json_is_object(v) && !json_is_null(v);
	for (const char *dot = strchr(name, '.'); dot && !found; dot = strchr(dot + 1, '.')) {
		const struct json *step =
			member_find(v, (struct span){ name, (size_t)(dot - name) });

		found = step ? path_follow(step, dot + 1, is_hidden) : NULL;
	}
	return found;
}

const struct json *claim_find(const struct json *claims, const char *name, bool *ret_is_hidden)
{
	bool is_hidden = false;
	const struct json *found = claims ? path_follow(claims, name, &is_hidden) : NULL;

	/* A claim listed in _claim_names exists, but is stored outside the token (OpenID Connect
	 * Core, 5.6.2). Entra ID does this with `groups` if a user has many. */
	if (ret_is_hidden)
		*ret_is_hidden =
			!found && (is_hidden || json_path(claims, "_claim_names", name, NULL));
	return found;
}

/* Formats a claim's value. Returns NULL if the text would be too long. */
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
		const char *text = value_text(a, claim_find(t->payload, name, NULL));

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
