/* The methods of an API: the usual ones, and an application's own, such as those of WebDAV. */
#ifndef GATEWAY_CORE_CONTRACT_METHOD_H
#define GATEWAY_CORE_CONTRACT_METHOD_H

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

/* Returns whether nginx accepts the text as a method, and passes such calls to the module. */
bool method_is_forwardable(struct span name);

/* Returns the bit of the method in this API, METHOD_OTHER if it has none, or METHOD_NONE. */
enum method api_find_method(const struct contract_api *api, struct span name);

const char *api_method_name(const struct contract_api *api, enum method method);

/* Returns the first bit above the API's methods, at which a loop over them ends. */
static inline unsigned int api_methods_end(const struct contract_api *api)
{
	return (unsigned int)METHOD_OTHER << (api->other_methods.n + 1);
}

static inline bool method_is_other(enum method method)
{
	return method >= METHOD_OTHER;
}

/* Returns the path's operation for the method, or NULL. GET also serves HEAD. */
static inline const struct contract_operation *contract_path_operation(
	const struct contract_path *p, enum method method)
{
	if (method == METHOD_HEAD && !(p->methods & METHOD_HEAD))
		method = METHOD_GET;
	for (size_t i = 0; i < p->n_operations; i++)
		if (p->operations[i].method == method)
			return &p->operations[i];
	return method == METHOD_OTHER ? p->other : NULL;
}

#endif
