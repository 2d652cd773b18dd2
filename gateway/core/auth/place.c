#include "gateway/core/auth/place.h"

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

/* Percent-decodes as backends do: "+" is a space, and an invalid "%" is kept. */
static struct span query_decode(struct arena *a, struct span text)
{
	(void)percent_decode(a, text, '+', &text);
	return text;
}

static bool parameter_is_named(struct arena *a, struct span parameter, const char *name)
{
	return span_is(query_decode(a, span_before(parameter, '=')), name);
}

bool query_find(struct arena *a, struct span query, const char *name, struct span *ret)
{
	for (struct span rest = span_from(query, 1), p; span_next(&rest, '&', &p);)
		if (parameter_is_named(a, p, name)) {
			*ret = query_decode(a, span_from(p, span_before(p, '=').n + 1));
			return true;
		}
	return false;
}

struct span query_without(struct arena *a, struct span query, const char *name)
{
	struct span rest = span_from(query, 1), p;
	struct str s;

	if (!query_find(a, query, name, &p))
		return query;
	str_init(&s, a, query.n + 1);
	while (span_next(&rest, '&', &p))
		if (!parameter_is_named(a, p, name))
			str_addf(&s, "%c%.*s", s.len > 0 ? '&' : '?', (int)p.n, p.at);
	return (struct span){ s.ptr, s.len };
}

static bool cookie_is_named(struct span cookie, const char *name, bool is_exact)
{
	const struct span sent = span_before(cookie, '=');

	return is_exact ? span_is(sent, name) : span_is_nocase(sent, name);
}

bool cookie_find(struct span cookies, const char *name, bool is_exact, struct span *ret)
{
	for (struct span cookie; span_next(&cookies, ';', &cookie);)
		if (cookie_is_named(cookie, name, is_exact)) {
			*ret = span_from(cookie, strlen(name) + 1);
			return true;
		}
	return false;
}

struct span cookie_unquote(struct span value)
{
	if (value.n > 2 && value.at[0] == '"' && value.at[value.n - 1] == '"')
		return (struct span){ value.at + 1, value.n - 2 };
	return value;
}

/* Returns the cookie's name as the document spells it. */
static const char *key_cookie_name(const struct key_location *k)
{
	return k->cookie ? k->cookie : k->name;
}

bool key_cookie_find(struct span cookies, const struct key_location *k, struct span *ret)
{
	return cookie_find(cookies, key_cookie_name(k), true, ret) ||
	       cookie_find(cookies, k->name, false, ret);
}

static struct span cookie_without(
	struct arena *a, struct span cookies, const char *name, bool is_exact)
{
	struct span value;
	struct str s;

	if (!cookie_find(cookies, name, is_exact, &value))
		return cookies;
	str_init(&s, a, 2 * cookies.n + 1);
	for (struct span cookie; span_next(&cookies, ';', &cookie);)
		if (!cookie_is_named(cookie, name, is_exact))
			str_addf(&s, "%s%.*s", s.len > 0 ? "; " : "", (int)cookie.n, cookie.at);
	return (struct span){ s.ptr, s.len };
}

/* Removes the cookies that a backend might take for the token's cookie, except those that hold the
 * token. Backends differ in which of several cookies they read, and in how they compare names. */
static struct span cookies_without_unverified(
	struct arena *a, struct span cookies, const char *name, const char *token)
{
	struct str s;

	str_init(&s, a, 2 * cookies.n + 1);
	for (struct span cookie; span_next(&cookies, ';', &cookie);) {
		const struct span sent_name = span_before(cookie, '=');
		const struct span value = cookie_unquote(span_from(cookie, sent_name.n + 1));

		if (!span_is_nocase(span_trim(sent_name), name) || span_is(value, token))
			str_addf(&s, "%s%.*s", s.len > 0 ? "; " : "", (int)cookie.n, cookie.at);
	}
	return (struct span){ s.ptr, s.len };
}

/* Works like contract_key_location, for one operation. */
static bool operation_key_location(const struct contract *c, const struct contract_operation *op,
	size_t i, struct key_location *ret)
{
	if (i >= op->n_schemes + op->n_key_locations)
		return false;
	*ret = i < op->n_schemes ? scheme_key_location(&c->schemes[op->schemes[i]])
				 : c->key_locations[op->key_locations[i - op->n_schemes]];
	return true;
}

const char *place_name_next(
	const struct contract *c, struct api_operation o, enum key_place in, size_t *at)
{
	for (struct key_location k; operation_key_location(c, o.operation, *at, &k);) {
		(*at)++;
		if (k.in == in)
			return k.name;
	}
	/* After the names of the API keys, return the name of the token's parameter or cookie once.
	 */
	if ((*at)++ > o.operation->n_schemes + o.operation->n_key_locations)
		return NULL;
	return in == KEY_IN_QUERY ? o.api->token_query : o.api->token_cookie;
}

static struct span token_strip(
	struct arena *a, const struct contract_api *api, enum key_place in, struct span text)
{
	if (in == KEY_IN_QUERY)
		return api->token_query ? query_without(a, text, api->token_query) : text;
	return api->token_cookie ? cookie_without(a, text, api->token_cookie, true) : text;
}

/* Removes an API key from *text, which is a query or a Cookie header. `sent` is the
 * original text. If it has the cookie under its exact name, only that cookie is removed. Otherwise
 * the name is matched in any letter case. */
static void key_strip(
	struct arena *a, const struct key_location *k, struct span sent, struct span *text)
{
	const char *cookie = key_cookie_name(k);
	struct span value;

	if (k->in == KEY_IN_QUERY)
		*text = query_without(a, *text, k->name);
	else
		*text = cookie_without(a, *text, cookie, cookie_find(sent, cookie, true, &value));
}

struct span place_strip(struct arena *a, const struct contract *c, const struct verdict *v,
	enum key_place in, struct span text)
{
	struct key_location k;
	struct span rest;

	if (text.n == 0)
		return text;
	if (in == KEY_IN_COOKIE && v->bearer && verdict_is_for_application(v) &&
		v->api->token_cookie)
		rest = cookies_without_unverified(
			a, text, v->api->token_cookie, v->bearer + strlen("Bearer "));
	else
		rest = token_strip(a, v->api, in, text);
	for (size_t i = 0; operation_key_location(c, v->operation, i, &k); i++)
		if (k.in == in)
			key_strip(a, &k, text, &rest);
	return rest;
}

struct span place_strip_all(
	struct arena *a, const struct contract *c, enum key_place in, struct span text)
{
	struct span rest = text;
	struct key_location k;

	for (size_t i = 0; i < c->n_apis; i++)
		rest = token_strip(a, &c->apis[i], in, rest);
	for (size_t i = 0; contract_key_location(c, i, &k); i++)
		if (k.in == in)
			key_strip(a, &k, text, &rest);
	return rest;
}

struct span place_strip_declared(struct arena *a, const struct contract *c,
	const struct contract_api *api, enum key_place in, struct span text)
{
	struct span rest = place_strip_all(a, c, in, text);

	for (size_t i = 0; i < api->n_backend_keys; i++)
		if (api->backend_keys[i].in == in)
			key_strip(a, &api->backend_keys[i], text, &rest);
	return rest;
}
