#include "gateway/core/cors.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "gateway/core/contract/finish.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/origin.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_ORIGIN = 512,
	MAX_REQUESTED = 4096, /* bytes of Access-Control-Request-Headers */
};

static struct span joined(struct arena *a, const struct contract_words *list)
{
	struct str s;

	str_init(&s, a, (size_t)CONTRACT_MAX_CORS * (MAX_ORIGIN + 2));
	for (size_t i = 0; i < list->n; i++)
		str_addf(&s, "%s%s", i ? ", " : "", list->at[i]);
	return (struct span){ s.ptr, s.len };
}

bool cors_finish(struct loader *l, void *object)
{
	struct contract_cors *c = object;

	c->exposed_text = joined(l->a, &c->exposed).at;
	for (size_t i = 0; i < c->origins.n; i++)
		if (c->credentials && str_eq(c->origins.at[i], "*"))
			return field_bad(l, "origins", "no \"*\" together with credentials");
	return true;
}

bool cors_origin_is_wildcard(const char *origin)
{
	const char *host = strstr(origin, "://");

	return host && host > origin && strchr(origin, '*') == host + 3 && host[4] == '.' &&
	       host[5] && !strchr(".:", host[5]) && !strchr(host + 4, '*');
}

/* One or more labels of a host name, as browsers send them. */
static bool labels_are_valid(struct span s)
{
	char before = '.';

	for (size_t i = 0; i < s.n; before = s.at[i++]) {
		const char c = s.at[i];
		const bool is_plain =
			(c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';

		if (!is_plain && (c != '.' || before == '.'))
			return false;
	}
	return before != '.';
}

bool cors_wildcard_matches(const char *wildcard, struct span origin)
{
	const size_t head = strcspn(wildcard, "*");
	size_t tail;

	if (!wildcard[head] || !cors_origin_is_wildcard(wildcard))
		return false;
	tail = strlen(wildcard + head + 1);
	return origin.n > head + tail && memcmp(origin.at, wildcard, head) == 0 &&
	       span_is(span_from(origin, origin.n - tail), wildcard + head + 1) &&
	       labels_are_valid((struct span){ origin.at + head, origin.n - head - tail });
}

static bool has(const struct contract_words *list, struct span s, bool ignore_case)
{
	for (size_t i = 0; i < list->n; i++)
		if (str_eq(list->at[i], "*") ||
			(ignore_case ? span_is_nocase : span_is)(s, list->at[i]))
			return true;
	return false;
}

static bool origin_is_allowed(const struct contract_cors *c, struct span origin)
{
	if (has(&c->origins, origin, false))
		return true;
	for (size_t i = 0; i < c->origins.n; i++)
		if (cors_wildcard_matches(c->origins.at[i], origin))
			return true;
	return false;
}

/* The only header of that name; empty when there is none, or more. */
static struct span only(const struct core_request *r, const char *name)
{
	struct span s = { 0 };
	size_t n = 0;

	if (!r->header || !r->header(r->arg, name, &s, &n) || n != 1)
		return (struct span){ 0 };
	return s;
}

void cors_simple(const struct contract_cors *c, const struct core_request *r, struct cors *ret)
{
	*ret = (struct cors){ .is_on = c != NULL };
	if (!c)
		return;
	const struct span origin = only(r, "origin");

	if (origin.n == 0 || origin.n > MAX_ORIGIN || !span_is_printable(origin) ||
		!origin_is_allowed(c, origin))
		return;
	ret->origin = origin;
	ret->credentials = c->credentials;
	ret->exposed = c->exposed_text;
}

/* A proxy may have terminated TLS, so an https page of the same host always counts. A page cannot
 * forge X-Forwarded-Proto, so that header counts even without a trusted proxy. */
static bool page_is_own(const struct origin *page, const struct core_request *r)
{
	const struct span proto = only(r, "x-forwarded-proto");
	const bool is_plain = proto.n > 0 ? span_is(proto, "http") : !r->is_tls;
	struct origin own;

	if (!span_is_nocase(page->scheme, "https") &&
		!(is_plain && span_is_nocase(page->scheme, "http")))
		return false;
	return origin_parse_authority(only(r, "host"), &own) && origin_has_host(page, own.host) &&
	       origin_has_port(page, own.port);
}

/* Sec-Fetch-Site decides whether the page is the API's own, because a proxy may have changed Host.
 * That header is missing for WebSockets and without TLS. Images and links send no Origin. */
bool cors_admits_cookie(
	struct arena *a, const struct contract_cors *c, const struct core_request *r)
{
	const struct span site = only(r, "sec-fetch-site");
	const bool may_be_own = site.n == 0 || span_is(site, "none");
	struct span url, path;
	struct origin page;
	size_t n;

	if (span_is(site, "same-origin"))
		return true;
	if (!r->header(r->arg, "origin", &url, &n) && !r->header(r->arg, "referer", &url, &n))
		return may_be_own;
	if (n > 1)
		return false;
	if (origin_parse(url, &page, &path)) {
		if (may_be_own && page_is_own(&page, r))
			return true;
		url = origin_text(a, &page);
	}
	return c && c->credentials && origin_is_allowed(c, url);
}

static int name_compare(const void *key, const void *word)
{
	const struct span *name = key;
	const char *text = *(const char *const *)word;
	const int order = strncasecmp(name->at, text, name->n);

	return order != 0 ? order : -(text[name->n] != '\0');
}

bool cors_allows_header(const struct contract_cors *c, struct span name)
{
	return header_name_is_valid(name) &&
	       (has(&c->headers, name, true) ||
		       (c->declared.n > 0 && bsearch(&name, c->declared.at, c->declared.n,
						     sizeof(*c->declared.at), name_compare)));
}

static bool is_any(const struct contract_words *list)
{
	for (size_t i = 0; i < list->n; i++)
		if (str_eq(list->at[i], "*"))
			return true;
	return false;
}

/* Returns the listed headers, and those of the document that the page has asked for. A document may
 * declare more than a proxy in front accepts in one response. */
static struct span allowed_headers(
	struct arena *a, const struct contract_cors *c, struct span requested)
{
	const struct span listed = joined(a, &c->headers);
	struct span name;
	struct str s;

	str_init(&s, a, listed.n + 2 * (size_t)MAX_REQUESTED + 2);
	str_addn(&s, listed.at, listed.n);
	while (span_next(&requested, ',', &name))
		if (name.n > 0 && !has(&c->headers, name, true))
			str_addf(&s, ", %.*s", (int)name.n, name.at);
	return (struct span){ s.ptr, s.len };
}

/* Returns why the preflight is refused, and stores the offending value. Returns NULL if it is not.
 */
static const char *preflight_refusal(const struct contract_cors *c, unsigned int methods,
	const struct core_request *r, const struct cors *simple, struct span *ret_value)
{
	const struct span method = only(r, "access-control-request-method");
	struct span requested = only(r, "access-control-request-headers");

	*ret_value = only(r, "origin");
	if (simple->origin.n == 0)
		return "preflight: origin not allowed";
	*ret_value = method;
	if (method.n == 0 || !has(&c->methods, method, false))
		return "preflight: method not allowed";
	if (!(method_parse(method.at, method.n) & methods))
		return "preflight: no such method";
	*ret_value = requested;
	if (requested.n > MAX_REQUESTED)
		return "preflight: too many headers";
	while (span_next(&requested, ',', ret_value))
		if (ret_value->n > 0 && !cors_allows_header(c, *ret_value))
			return "preflight: header not allowed";
	return NULL;
}

void cors_preflight(struct arena *a, const struct contract_cors *c, unsigned int methods,
	const struct core_request *r, struct verdict *v)
{
	const struct span method = only(r, "access-control-request-method");
	const struct span requested = only(r, "access-control-request-headers");
	struct cors *ret = &v->cors;
	struct span value;
	const char *why;

	cors_simple(c, r, ret);
	why = preflight_refusal(c, methods, r, ret, &value);
	if (why) {
		*ret = (struct cors){ .is_on = true };
		/* Without a method, this is a plain OPTIONS request, and nothing was refused. */
		v->reason = method.n > 0 ? why : NULL;
		v->detail = method.n > 0 ? arena_dupn(a, value.at, value.n) : NULL;
		return;
	}
	/* "*" does not cover Authorization in browsers: what was asked for is named instead. */
	ret->methods = is_any(&c->methods) ? method : joined(a, &c->methods);
	ret->headers = is_any(&c->headers) ? requested : allowed_headers(a, c, requested);
	if (c->max_age_s >= 0)
		ret->max_age = arena_printf(a, "%lld", (long long)c->max_age_s);
}
