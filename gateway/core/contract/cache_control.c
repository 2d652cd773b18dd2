#include "gateway/core/contract/cache_control.h"

#include <strings.h>

#include "gateway/core/http/header_rules.h"
#include "lib/base/str.h"

bool cache_control_has(struct span list, const char *name)
{
	const size_t n = strlen(name);

	for (size_t i = 0; i + n <= list.n; i++) {
		const bool begins = i == 0 || list.at[i - 1] == ',' || list.at[i - 1] == ' ';
		const bool ends = i + n == list.n || strchr(",= ;", list.at[i + n]);

		if (begins && ends && strncasecmp(list.at + i, name, n) == 0)
			return true;
	}
	return false;
}

bool cache_control_forbids_reuse(struct span value)
{
	if (cache_control_has(value, "no-store") || cache_control_has(value, "no-cache"))
		return true;
	if (cache_control_has(value, "s-maxage") && !cache_control_has(value, "s-maxage=0"))
		return false;
	return cache_control_has(
		value, cache_control_has(value, "max-age") ? "max-age=0" : "private");
}

bool traffic_forbids_caching(const struct contract_traffic *t)
{
	const struct header_rules *rules = t->response_headers;

	for (size_t i = 0; rules && i < rules->n_set; i++) {
		const struct span value = span_of(rules->set[i].value);

		if (str_eq_nocase(rules->set[i].name, "cache-control") &&
			(cache_control_has(value, "private") ||
				cache_control_has(value, "no-store")))
			return true;
	}
	return false;
}
