/* Finds, adds and filters the headers of a request. */
#ifndef GATEWAY_NGINX_HEADER_H
#define GATEWAY_NGINX_HEADER_H

#include "gateway/core/http/header.h"
#include "gateway/nginx/context.h"

/* Finds the first header with this lower-case name, and counts all of them in *ret_n. */
bool header_find(void *request, const char *name, struct span *ret, size_t *ret_n);

void headers_collect(void *request, struct arena *a, struct pairs *ret);

/* Returns the values of all headers with this name, joined into one list. */
struct span header_list(ngx_http_request_t *r, struct arena *a, const char *name);

/* Compares a header's name, ignoring case. */
static inline bool header_is(const ngx_table_elt_t *h, const char *name)
{
	return span_is_nocase(span_of_ngx(&h->key), name);
}

/* These append a header, and return false if out of memory. header_add skips an empty value. */
bool header_push(ngx_list_t *list, const char *name, struct span value);
bool header_add(ngx_list_t *list, const char *name, struct span value);
/* Removes the request's headers for which `stays` returns false. */
bool headers_filter(
	ngx_http_request_t *r, bool (*stays)(const void *arg, ngx_table_elt_t *h), const void *arg);

/* Removes all headers that a backend might take for this name. */
bool headers_remove(ngx_http_request_t *r, const char *name);

/* Removes the headers that Connection names (RFC 9110, section 7.6.1). */
bool headers_drop_hop_by_hop(ngx_http_request_t *r, struct arena *a);

/* Removes the identity headers, unless a trusted proxy may have set them. */
bool headers_drop_identity(ngx_http_request_t *r);

/* Merges all headers that a backend might take for this lower-case name into one header of that
 * name. */
bool headers_join(ngx_http_request_t *r, struct arena *a, const char *name);

/* Returns whether the request is a WebSocket handshake (RFC 6455, section 4.1). */
bool header_asks_for_websocket(ngx_http_request_t *r, struct arena *a);

/* Returns whether the client's headers, not counting credentials, are within the configured size
 * limit. *ret_bytes is the memory that the request line and all headers take. */
bool headers_fit(ngx_http_request_t *r, const struct apim *m, size_t *ret_bytes);

/* Compares names as backends do, ignoring case and treating "_" like "-". */
static inline bool header_name_is(struct span name, const char *other)
{
	return name.n == strlen(other) && header_names_match(name, span_of(other));
}

bool header_name_is_listed(struct span name, struct span list);

/* Returns true if any operation of the gateway reads an API key from this header. */
bool header_name_is_api_key(struct span name, const struct apim *m);

/* Returns whether only the gateway may send this header, because backends trust it. */
bool header_is_reserved(const struct apim *m, struct span name);
bool header_is_credential(const struct apim *m, const struct verdict *v, struct span name);

#endif
