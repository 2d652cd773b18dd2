#include "compiler/setting/auth_header.h"

#include "compiler/setting/value.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SCHEME = 128,
};

static const char *name_read(struct reader *r, struct place p)
{
	const char *name = json_str(p.at);

	if (str_empty(name) || strlen(name) > HEADER_RULES_MAX_NAME)
		reader_refuse(r, "InvalidDocument", p, "expected a header name");
	else if (!header_name_is_valid(span_of(name)))
		reader_refuse(
			r, "InvalidDocument", p, "\"%.100s\" is not a valid header name", name);
	return name;
}

/* Reads an authentication scheme, which has the syntax of a header's name (RFC 9110, 11.1). */
static const char *scheme_read(struct reader *r, struct place p)
{
	const char *scheme = json_str(p.at);

	if (!scheme || strlen(scheme) > MAX_SCHEME ||
		(*scheme && !header_name_is_valid(span_of(scheme))))
		value_refuse(r, p, "one word such as token, or \"\" for a token without a word");
	else if (str_eq_nocase(scheme, "basic"))
		reader_refuse(r, "InvalidSetting", p,
			"Basic is the scheme of passwords, and needs no setting; remove it");
	else
		return scheme;
	return NULL;
}

void auth_header_read(const struct setting *s)
{
	static const char *const known[] = { "name", "scheme", NULL };
	const struct place name = place_get(s->r, s->p, "name");
	const struct place scheme = place_get(s->r, s->p, "scheme");
	struct contract_api *api = &s->m->contract;

	if (!s->p.is_field && !json_is_object(s->p.at)) {
		api->auth_header = name_read(s->r, s->p);
		return;
	}
	if (!value_is_object(s->r, s->p, known))
		return;
	api->auth_header = name.at ? name_read(s->r, name) : NULL;
	api->auth_scheme = scheme.at ? scheme_read(s->r, scheme) : "Bearer";
	if (api->auth_header && header_is_denied(span_of(api->auth_header),
					HEADER_BY_CLIENT | HEADER_BY_HOOK | HEADER_BY_EXAMPLE))
		reader_refuse(s->r, "InvalidSetting", name,
			"\"%.60s\" is reserved for the gateway; choose a name such as X-Auth-Token",
			api->auth_header);
}

static const char *cookie_or_query_name_read(struct reader *r, struct place p)
{
	const struct span name = span_of(json_str(p.at));

	if (p.at && (name.n > HEADER_RULES_MAX_NAME || !header_name_is_valid(name)))
		value_refuse(r, p, "a name such as access_token");
	return json_str(p.at);
}

void auth_header_read_token_from(const struct setting *s)
{
	static const char *const known[] = { "cookie", "query", NULL };

	if (!value_is_object(s->r, s->p, known))
		return;
	s->m->contract.token_cookie =
		cookie_or_query_name_read(s->r, place_get(s->r, s->p, "cookie"));
	s->m->contract.token_query =
		cookie_or_query_name_read(s->r, place_get(s->r, s->p, "query"));
}
