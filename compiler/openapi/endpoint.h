/* Backends: x-wso2-production-endpoints, x-wso2-sandbox-endpoints, x-wso2-endpoints and `servers`.
 */
#ifndef COMPILER_OPENAPI_ENDPOINT_H
#define COMPILER_OPENAPI_ENDPOINT_H

#include "compiler/openapi/model.h"

enum key_type {
	KEY_PRODUCTION,
	KEY_SANDBOX
};

/* Returns an endpoint's default name in environment variables, such as "Store_v1" or
 * "Store_v1_listProducts". `operation` is NULL for the root. */
char *endpoint_owner_name(struct arena *a, const struct model *m, const char *operation);

/* These functions read an endpoint, and return NULL if the place has no usable endpoint. */
struct model_endpoint *endpoint_of_extension(
	struct reader *r, struct model *m, struct place p, enum key_type type, const char *owner);
/* These two read the production endpoint. An extension takes precedence over `servers`, and an
 * operation over its path item. */
struct model_endpoint *endpoint_of_document(struct model *m);
struct model_endpoint *endpoint_of_operation(struct model *m, const struct model_operation *op);

/* Creates a production endpoint without targets, named as by endpoint_owner_name. */
struct model_endpoint *endpoint_of_backends(
	struct reader *r, struct model *m, struct place p, const char *operation);

/* Compares the targets in any order. Returns false if either endpoint is NULL. */
bool endpoints_have_same_targets(const struct model_endpoint *x, const struct model_endpoint *y);

/* Parses a URL or the name of a TargetEndpoint. Returns NULL after reporting an invalid one. */
struct model_target *endpoint_target_of(
	struct reader *r, struct model *m, struct place p, const char *text);

/* Reads x-wso2-endpoints, including the entries that no operation uses. */
void endpoint_read_named(struct reader *r, struct model *m, struct place root);

/* Reports passwords in the URLs of `servers`, including unused ones. */
void endpoint_check_servers(struct reader *r, struct place p);

/* Warns if an operation that inherits its backend has a relative server with another path than the
 * document's, which therefore has no effect. */
void endpoint_check_relative_server(struct reader *r, const struct model_operation *op);

/* Returns the URL of servers[0] with its variables filled in, or that of the root in Swagger 2.
 * Returns NULL if there is none, or after reporting an invalid one. */
const char *endpoint_server_url(struct reader *r, struct place p);

/* Returns the path of an absolute or relative URL, or "/" if it has none. */
const char *endpoint_url_path(struct arena *a, const char *url);

#endif
