/* spec of kind APIPolicy, decoded. The toolkit checks and applies its settings (compiler/policy).
 */
#ifndef LIB_API_APIPOLICY_H
#define LIB_API_APIPOLICY_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct arena;
struct findings;
struct json;

/* A policy names Securities and RateLimitings of the operator's namespace. In a gateway, their
 * names have this prefix. No object's name has "_", so a team's object cannot take their place. */
#define API_POLICY_PREFIX "policy_"

/* The name without that prefix; NULL: it has none. */
const char *api_policy_object(const char *name);

struct api_policy {
	const char *name;
	struct vec namespaces; /* const char *, each with at most one "*"; empty: all */
	bool is_report;	       /* mode: report */

	/* NULL: absent. */
	const struct json *defaults;
	const struct json *overrides;
	const struct json *open_operations;
};

void api_policy_decode(
	struct arena *a, const struct json *object, struct api_policy *ret, struct findings *f);

/* ns NULL, as in a manifest without a namespace: every policy selects it. */
bool api_policy_selects(const struct api_policy *policy, const char *ns);

#endif
