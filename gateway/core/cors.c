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

	if (!host || host == origin || strchr(origin, '*') != host + 3 || host[4] != '.')
		return false;
	const char *second_star = strchr(host + 4, '*');

	return host[5] && !strchr(".:", host[5]) && (!second_star || str_eq(second_star - 1, ":*"));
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

bool cors_origin_has_any_port(const char *origin)
{
	return str_ends(origin, ":*") && strstr(origin, "://");
}

static struct span origin_without_port(struct span origin)
{
	size_t n = origin.n;

	while (n > 0 && isdigit((unsigned char)origin.at[n - 1]))
		n--;
	if (n > 0 && n < origin.n && origin.at[n - 1] == ':')
		origin.n = n - 1;
	return origin;
}

/* Returns whether a listed origin with "*" in its host or as its port stands for this origin. */
static bool pattern_matches(const char *listed, struct span origin)
{
	const size_t head = strcspn(listed, "*");

	if (!listed[head])
		return false;
	struct span pattern = span_of(listed);

	if (cors_origin_has_any_port(listed)) {
		pattern.n -= strlen(":*");
		origin = origin_without_port(origin);
	}
	if (!cors_origin_is_wildcard(listed))
		return origin.n == pattern.n && memcmp(origin.at, pattern.at, origin.n) == 0;
	const struct span tail = span_from(pattern, head + 1);

	return origin.n > head + tail.n && memcmp(origin.at, pattern.at, head) == 0 &&
	       memcmp(origin.at + origin.n - tail.n, tail.at, tail.n) == 0 &&
	       labels_are_valid((struct span){ origin.at + head, origin.n - head - tail.n });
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
		if (pattern_matches(c->origins.at[i], origin))
			return true;
	return false;
}

/* Returns whether c allows all origins that a listed one stands for. One example is enough, in
 * which each "*" becomes a label or port that nobody lists. */
static bool origin_is_covered(const struct contract_cors *c, const char *listed)
{
	char example[MAX_ORIGIN];
	const size_t n = strnlen(listed, sizeof(example));

	for (size_t i = 0; i < n; i++)
		example[i] = (char)tolower((unsigned char)listed[i]);
	if (cors_origin_is_wildcard(listed))
		example[strcspn(listed, "*")] = '_';
	if (cors_origin_has_any_port(listed))
		example[n - 1] = '0';
	return has(&c->origins, span_of(listed), false) ||
	       origin_is_allowed(c, (struct span){ example, n });
}

const char *cors_find_further_origin(
	const struct contract_cors *c, const struct contract_cors *other)
{
	for (size_t i = 0; c && i < c->origins.n; i++)
		if (!other || !origin_is_covered(other, c->origins.at[i]))
			return c->origins.at[i];
	return NULL;
}

const char *cors_find_further_credentials(
	const struct contract_cors *c, const struct contract_cors *other)
{
	if (!c || !c->credentials || c == other)
		return NULL;
	return cors_find_further_origin(c, other && other->credentials ? other : NULL);
}

bool cors_allows_call(const struct contract_cors *c, const struct cors *granted, const char *method)
{
	return c && origin_is_allowed(c, granted->origin) &&
	       (c->credentials || !granted->credentials) &&
	       has(&c->methods, span_of(method), false);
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
	return origin_parse_authority(request_called_host(r), &own) &&
	       origin_has_host(page, own.host) && origin_has_port(page, own.port);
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
