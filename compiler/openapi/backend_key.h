/* Decides whether two operations call the same server. Guards need comparing only if they do,
 * because only then can a call of one reach the handler of the other. */
#ifndef COMPILER_OPENAPI_BACKEND_KEY_H
#define COMPILER_OPENAPI_BACKEND_KEY_H

#include "compiler/openapi/model.h"

/* Returns "host:port", with one spelling for all names of a Service. A TargetEndpoint that is not
 * resolved yet is known only by its name. If the API's namespace is unknown, Services of the same
 * name in all namespaces have one key. */
const char *backend_key(const struct model *m, const struct model_target *t);

/* Returns the keys (const char *) of the operation's production and sandbox backends, each once. */
struct vec operation_backend_keys(const struct model *m, const struct model_operation *op);

/* Returns whether two results of operation_backend_keys have a key in common. */
bool backend_keys_overlap(const struct vec *x, const struct vec *y);

bool operations_share_backend(
	const struct model *m, const struct model_operation *x, const struct model_operation *y);

#endif
