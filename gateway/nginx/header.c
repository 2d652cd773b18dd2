#include "gateway/nginx/header.h"

#include "gateway/core/auth/place.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/pair.h"
#include "lib/base/str.h"

enum {
	MAX_LIST = 16 * 1024 * 1024, /* more than all headers may have */
	MAX_HEADERS = 1000,
	MAX_CONNECTION_BYTES = 512, /* each of its names is compared with each header */
};

bool header_find(void *request, const char *name, struct span *ret, size_t *ret_n)
{
	const ngx_http_request_t *r = request;
	const size_t n = strlen(name);

	*ret_n = 0;
	header_foreach (h, &r->headers_in.headers)
		if (h->key.len == n && ngx_memcmp(h->lowcase_key, name, n) == 0 && (*ret_n)++ == 0)
			*ret = span_of_ngx(&h->value);
	return *ret_n > 0;
}

void headers_collect(void *request, struct arena *a, struct pairs *ret)
{
	const ngx_http_request_t *r = request;
	size_t n = 0;

	for (const ngx_list_part_t *part = &r->headers_in.headers.part; part; part = part->next)
		n += part->nelts;
	*ret = (struct pairs){ arena_alloc(a, n * sizeof(*ret->at)), 0 };
	header_foreach (h, &r->headers_in.headers)
		ret->at[ret->n++] =
			(struct pair){ .name = { (const char *)h->lowcase_key, h->key.len },
				.value = span_of_ngx(&h->value) };
}

struct span header_list(ngx_http_request_t *r, struct arena *a, const char *name)
{
	struct span only = span_of("");
	struct str all;
	size_t n;

	if (!header_find(r, name, &only, &n) || n == 1)
		return only;
	str_init(&all, a, MAX_LIST);
	header_foreach (h, &r->headers_in.headers)
		if (header_is(h, name))
			str_addf(&all, ",%.*s", (int)h->value.len, h->value.data);
	return span_from(span_of(all.ptr), 1);
}

bool header_name_is_listed(struct span name, struct span list)
{
	for (struct span item; span_next(&list, ',', &item);)
		if (header_names_match(name, item))
			return true;
	return false;
}

static bool name_is_auth_header(struct span name, const struct apim *m)
{
	for (const char **other = m->auth_headers; *other; other++)
		if (header_name_is(name, *other))
			return true;
	return false;
}

bool header_name_is_api_key(struct span name, const struct apim *m)
{
	struct key_location k;

	for (size_t i = 0; contract_key_location(m->contract, i, &k); i++)
		if ((k.in == KEY_IN_HEADER || k.in == KEY_IN_COOKIE) &&
			header_name_is(name, k.name))
			return true;
	return false;
}

bool header_is_reserved(const struct apim *m, struct span name)
{
	return header_is_denied(name, HEADER_BY_CLIENT) ||
	       header_name_is(name, m->contract->jwt_header);
}

bool header_is_credential(const struct apim *m, const struct verdict *v, struct span name)
{
	return header_name_is(name, "authorization") ||
	       header_name_is(name, m->contract->jwt_header) || name_is_auth_header(name, m) ||
	       header_name_is_api_key(name, m) ||
	       (v->endpoint && endpoint_has_secret_header(v->endpoint, name));
}

bool headers_fit(ngx_http_request_t *r, const struct apim *m, size_t *ret_bytes)
{
	size_t n = 0, all = 0, credentials = 0, connection = 0;

	header_foreach (h, &r->headers_in.headers) {
		const size_t bytes = h->key.len + h->value.len + strlen(": \r\n");

		n++;
		all += bytes;
		if (name_is_auth_header(span_of_ngx(&h->key), m))
			credentials += bytes;
		else if (header_is(h, "connection"))
			connection += bytes;
	}
	*ret_bytes = r->unparsed_uri.len + all + n * sizeof(ngx_table_elt_t);
	return all - credentials <= m->contract->max_header_bytes && n <= MAX_HEADERS &&
	       connection <= MAX_CONNECTION_BYTES;
}

bool header_asks_for_websocket(ngx_http_request_t *r, struct arena *a)
{
	return r->headers_in.upgrade && r->method == NGX_HTTP_GET &&
	       r->http_version == NGX_HTTP_VERSION_11 &&
	       span_is_nocase(header_list(r, a, "upgrade"), "websocket") &&
	       header_name_is_listed(span_of("upgrade"), header_list(r, a, "connection"));
}

bool header_push(ngx_list_t *list, const char *name, struct span value)
{
	const ngx_str_t key = span_to_ngx(span_of(name));
	u_char *lower = ngx_pnalloc(list->pool, key.len);
	ngx_table_elt_t *h = lower ? ngx_list_push(list) : NULL;

	if (h)
		*h = (ngx_table_elt_t){ .hash = ngx_hash_strlow(lower, key.data, key.len),
			.key = key,
			.value = span_to_ngx(value),
			.lowcase_key = lower };
	return h != NULL;
}

bool header_add(ngx_list_t *list, const char *name, struct span value)
{
	return value.n == 0 || header_push(list, name, value);
}

static const ngx_table_elt_t *header_find_dropped(
	ngx_list_t *list, bool (*stays)(const void *arg, ngx_table_elt_t *h), const void *arg)
{
	header_foreach (h, list)
		if (!stays(arg, h))
			return h;
	return NULL;
}

/* If a header is dropped, the list is made anew, because nginx keeps pointers into the old one. */
bool headers_filter(
	ngx_http_request_t *r, bool (*stays)(const void *arg, ngx_table_elt_t *h), const void *arg)
{
	const ngx_table_elt_t *first_dropped =
		header_find_dropped(&r->headers_in.headers, stays, arg);
	const ngx_list_t old = r->headers_in.headers;
	bool is_checked = true;

	if (!first_dropped)
		return true;
	if (ngx_list_init(&r->headers_in.headers, r->pool, old.part.nelts + 3, old.size) != NGX_OK)
		return false;
	header_foreach (h, &old) {
		ngx_table_elt_t *copy;

		is_checked = is_checked && h != first_dropped;
		if (h == first_dropped || (!is_checked && !stays(arg, h)))
			continue;
		copy = ngx_list_push(&r->headers_in.headers);
		if (!copy)
			return false;
		*copy = *h;
	}
	return true;
}

/* nginx replaces these two, and a WebSocket is recognised by them. */
static bool header_outlasts_hop(const void *connection, ngx_table_elt_t *h)
{
	return !header_name_is_listed(span_of_ngx(&h->key), *(const struct span *)connection) ||
	       header_is(h, "connection") || header_is(h, "upgrade");
}

bool headers_drop_hop_by_hop(ngx_http_request_t *r, struct arena *a)
{
	const struct span connection = header_list(r, a, "connection");

	/* The usual value names a header that nginx never forwards. */
	return connection.n == 0 || span_is_nocase(connection, "keep-alive") ||
	       headers_filter(r, header_outlasts_hop, &connection);
}

static bool header_claims_no_identity(const void *arg UNUSED, ngx_table_elt_t *h)
{
	return header_identity_family(span_of_ngx(&h->key)) == IDENTITY_NONE;
}

bool headers_drop_identity(ngx_http_request_t *r)
{
	const struct apim *root = apim_root_of(r);

	/* With checks_peer, nobody has confirmed that there is a proxy. */
	return (root->proxies > 0 && !root->checks_peer) ||
	       headers_filter(r, header_claims_no_identity, NULL);
}

static bool header_has_other_name(const void *name, ngx_table_elt_t *h)
{
	return !header_name_is(span_of_ngx(&h->key), name);
}

bool headers_remove(ngx_http_request_t *r, const char *name)
{
	return headers_filter(r, header_has_other_name, name);
}

bool headers_join(ngx_http_request_t *r, struct arena *a, const char *name)
{
	const char *separator = str_eq(name, "cookie") ? "; " : ", ";
	bool is_plain = true;
	struct str all;
	size_t n = 0;

	str_init(&all, a, MAX_LIST);
	header_foreach (h, &r->headers_in.headers) {
		if (header_has_other_name(name, h))
			continue;
		is_plain = n == 0 && header_is(h, name);
		str_add(&all, n++ > 0 ? separator : "");
		str_addn(&all, h->value.data, h->value.len);
	}
	return is_plain || (headers_remove(r, name) &&
				   header_push(&r->headers_in.headers, name, span_of(all.ptr)));
}
