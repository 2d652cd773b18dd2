#include "gateway/core/contract/method.h"

static enum method other_method_bit(size_t i)
{
	return (enum method)(METHOD_OTHER << (i + 1));
}

bool method_is_forwardable(struct span name)
{
	for (size_t i = 0; i < name.n; i++)
		if ((name.at[i] < 'A' || name.at[i] > 'Z') && name.at[i] != '-' &&
			name.at[i] != '_')
			return false;
	return name.n > 0 && name.n <= CONTRACT_MAX_METHOD_BYTES && !span_is(name, "CONNECT") &&
	       !span_is(name, "TRACE");
}

enum method api_find_method(const struct contract_api *api, struct span name)
{
	const enum method usual = method_parse(name.at, name.n);

	if (usual != METHOD_OTHER)
		return usual;
	for (size_t i = 0; i < api->other_methods.n; i++)
		if (span_is(name, api->other_methods.at[i]))
			return other_method_bit(i);
	return method_is_forwardable(name) ? METHOD_OTHER : METHOD_NONE;
}

const char *api_method_name(const struct contract_api *api, enum method method)
{
	for (size_t i = 0; i < api->other_methods.n; i++)
		if (method == other_method_bit(i))
			return api->other_methods.at[i];
	return method_name(method);
}
