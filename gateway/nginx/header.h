/* Which request headers reach the backend. */
#ifndef GATEWAY_NGINX_HEADER_H
#define GATEWAY_NGINX_HEADER_H

#include "gateway/core/http/header.h"
#include "gateway/nginx/context.h"

/* Value of the first header of that lower-case name; *ret_n counts all of them. */
bool header_find(void *request, const char *name, struct span *ret, size_t *ret_n);

void headers_collect(void *request, struct arena *a, struct pairs *ret);

struct span header_list(ngx_http_request_t *r, struct arena *a, const char *name); /* all, as one */

/* In any case. */
static inline bool header_is(const ngx_table_elt_t *h, const char *name)
{
	return span_is_nocase(span_of_ngx(&h->key), name);
}

/* False when memory is short. header_add leaves out an empty value. */
bool header_push(ngx_list_t *list, const char *name, struct span value);
bool header_add(ngx_list_t *list, const char *name, struct span value);
bool headers_filter(
	ngx_http_request_t *r, bool (*stays)(const void *arg, ngx_table_elt_t *h), const void *arg);

/* Those that Connection names (RFC 9110, 7.6.1). */
bool headers_drop_hop_by_hop(ngx_http_request_t *r, struct arena *a);

/* All headers that a backend might take for this lower-case name become one of that name. */
bool headers_join(ngx_http_request_t *r, struct arena *a, const char *name);

/* Asked for as RFC 6455, section 4.1, says. */
bool header_asks_for_websocket(ngx_http_request_t *r, struct arena *a);

/* Whether the client's headers are within the contract's bound; credentials are not counted.
 * *ret_bytes is the memory of the whole head. */
bool headers_fit(ngx_http_request_t *r, const struct apim *m, size_t *ret_bytes);

/* Names are compared as backends do: in any case, and with "_" for "-". */
static inline bool header_name_is(struct span name, const char *other)
{
	return name.n == strlen(other) && header_names_match(name, span_of(other));
}

bool header_name_is_listed(struct span name, struct span list);
bool header_name_is_api_key(
	struct span name, const struct apim *m, const struct contract_operation *op);

/* Nobody but the gateway says it to backends; it proves who somebody is. */
bool header_is_reserved(const struct apim *m, struct span name);
bool header_is_credential(const struct apim *m, const struct verdict *v, struct span name);

#endif
