#include "gateway/core/http/location.h"

#include "gateway/core/http/segment.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

#define WILDCARD "{*}"

/* Browsers read a backslash as a slash. */
#define SLASHES "/\\"

/* The characters that keep their spelling, besides letters, digits and "-._~%". */
#define KEPT_IN_QUERY PERCENT_UNRESERVED "%/"
#define KEPT_IN_PATH KEPT_IN_QUERY "!$&'()*+,;=@"
#define KEPT_IN_CALLERS_QUERY KEPT_IN_PATH ":?[]"

enum {
	/* Exceeds what the longest request and Location can give, so that no URL is cut short. */
	MAX_URL_BYTES = 256 * 1024 * 1024,
};

/* The place of a parameter in a path template, as route_capture expects it. */
struct position {
	size_t segment;
	size_t slot;
};

const struct answer_header *location_of_redirect(const struct contract_example *response)
{
	const uint16_t status = response->status;

	if ((status < 301 || status > 303) && status != 307 && status != 308)
		return NULL;
	for (size_t i = 0; i < response->n_headers; i++)
		if (str_eq_nocase(response->headers[i].name, "location"))
			return &response->headers[i];
	return NULL;
}

/* Browsers accept any number of slashes after a scheme, even none. */
size_t location_origin_length(const char *url)
{
	size_t n = strcspn(url, ":/?#");

	if (url[n] == ':')
		n++;
	else if (strspn(url, SLASHES) >= 2)
		n = 0;
	else
		return 0;
	n += strspn(url + n, SLASHES);
	return n + strcspn(url + n, "/?#");
}

struct span location_next_placeholder(const char *text)
{
	for (const char *at = strchr(text, '{'); at; at = strchr(at + 1, '{')) {
		const size_t n = 1 + strcspn(at + 1, "{}\"/");

		if (n > 1 && at[n] == '}')
			return (struct span){ at, n + 1 };
	}
	return span_of("");
}

/* Finds the parameter in the template. Adjacent ones, as in "{a}{b}", have no value of their own.
 */
static bool position_find(const char *template, struct span placeholder, struct position *ret)
{
	const char *at = memmem(template, strlen(template), placeholder.at, placeholder.n);

	if (!at || at == template || at[-1] == '}' || at[placeholder.n] == '{')
		return false;
	*ret = (struct position){ 0 };
	for (const char *c = template + 1; c < at; c++)
		if (*c == '/')
			*ret = (struct position){ .segment = ret->segment + 1 };
		else if (*c == '}' && c[1] != '{')
			ret->slot++;
	return true;
}

bool location_placeholder_is_known(const char *template, struct span placeholder)
{
	struct position ignored;

	return span_is(placeholder, WILDCARD) ? str_ends(template, "/*")
					      : position_find(template, placeholder, &ignored);
}

/* Returns the part of the call's path that the template's "*" matches, with its first slash. It is
 * empty for the bare prefix. */
static struct span wildcard_rest(struct arena *a, const struct route *route, const char *template)
{
	struct span rest = route->is_base_path ? span_of("") : route_forward(a, route, span_of(""));

	for (const char *c = strchr(template + 1, '/'); c && rest.n > 0; c = strchr(c + 1, '/'))
		(void)segment_cut(&rest);
	return rest;
}

/* Returns the placeholder's value in the call, in which percent-escapes are not decoded. */
static struct span value_find(
	struct arena *a, const struct route *route, const char *template, struct span placeholder)
{
	struct position p;

	if (position_find(template, placeholder, &p))
		return route_capture(route, p.segment, p.slot, false).sent;
	return span_from(wildcard_rest(a, route, template), 1);
}

/* Removes the slash before a "{*}" that ends the URL's path, unless it is the path's only one. */
static const char *wildcard_slash_remove(struct arena *a, const char *url)
{
	const char *path = url + location_origin_length(url);
	const char *end = path + strcspn(path, "?#");
	const size_t n = strlen("/" WILDCARD);

	if ((size_t)(end - path) <= n || !str_starts(end - n, "/" WILDCARD))
		return url;
	return arena_printf(a, "%.*s%s", (int)(end - n - url), url, end - n + 1);
}

/* A colon before the first slash would end a scheme, and "&" in a query would add a parameter. */
static const char *characters_kept_after(const char *url)
{
	if (strpbrk(url, "?#"))
		return KEPT_IN_QUERY;
	return strchr(url, '/') ? KEPT_IN_PATH ":" : KEPT_IN_PATH;
}

static char *parameters_fill(
	struct arena *a, const struct route *route, const char *template, const char *written)
{
	const bool is_bare = str_ends(template, "/*") && wildcard_rest(a, route, template).n == 0;
	const size_t n_origin = location_origin_length(written);
	const char *rest = (is_bare ? wildcard_slash_remove(a, written) : written) + n_origin;
	struct str url;

	str_init(&url, a, MAX_URL_BYTES);
	str_addn(&url, written, n_origin);
	for (struct span p = location_next_placeholder(rest); p.n > 0;
		p = location_next_placeholder(rest)) {
		str_addn(&url, rest, (size_t)(p.at - rest));
		if (location_placeholder_is_known(template, p))
			percent_encode(&url, value_find(a, route, template, p),
				characters_kept_after(url.ptr));
		else
			str_addn(&url, p.at, p.n);
		rest = p.at + p.n;
	}
	str_add(&url, rest);
	/* An empty value must not turn a path into "//host". */
	if (n_origin == 0 && strspn(url.ptr, SLASHES) >= 2)
		return url.ptr + strspn(url.ptr, SLASHES) - 1;
	return url.ptr;
}

static const char *query_append(struct arena *a, const char *path, struct span query)
{
	const size_t n = strcspn(path, "?#");
	struct str url;

	if (query.n <= 1 || path[n] == '?')
		return path;
	str_init(&url, a, MAX_URL_BYTES);
	str_addn(&url, path, n);
	percent_encode(&url, query, KEPT_IN_CALLERS_QUERY);
	str_add(&url, path + n);
	return url.ptr;
}

void location_complete(
	struct arena *a, const struct route *route, struct span query, struct verdict *v)
{
	const struct contract_operation *op = v->operation;
	const struct answer_header *written = location_of_redirect(op->fixed_response);
	struct answer_header *headers;
	const char *url;

	if (!written)
		return;
	url = op->redirect_template
		      ? parameters_fill(a, route, op->redirect_template, written->value)
		      : written->value;
	headers = arena_alloc(a, v->n_headers * sizeof(*headers));
	memcpy(headers, v->headers, v->n_headers * sizeof(*headers));
	headers[written - v->headers].value =
		location_origin_length(written->value) == 0 ? query_append(a, url, query) : url;
	v->headers = headers;
}
