/* Rate-limit policies of one namespace: the defaults and the live RateLimiting objects, and the
 * document policies.yaml that holds them (ConfigMap policy-configmap).
 */
#ifndef LIB_API_LIMIT_POLICIES_H
#define LIB_API_LIMIT_POLICIES_H

#include <stdint.h>

#include "lib/api/limit/policy.h"
#include "lib/base/attr.h"
#include "lib/base/map.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct json;

/* The names of all of ratelimit-svc's ConfigMaps begin with this one. */
#define POLICIES_CONFIG_MAP "policy-configmap"
/* The same without resource policies: it changes only when what tokens may name does. Not there as
 * long as nobody made a RateLimiting of these types. */
#define CALLER_POLICIES_CONFIG_MAP "policy-configmap-callers"
#define POLICIES_KEY "policies.yaml"
/* On POLICIES_CONFIG_MAP: the object behind each alias, as {"resourcePolicies/five": "five-req"}.
 * CALLER_POLICIES_CONFIG_MAP has it for the plans. */
#define ANNOTATION_SHORT_NAMES "apim.wso2.com/short-names"

/* That annotation, parsed; NULL if the ConfigMap has none. */
const struct json *policies_alias_holders(struct arena *a, const struct json *config_map);

/* A zeroed struct is empty. Only policies_put adds to it. */
struct policies {
	struct vec lists[POLICY_LISTS];	  /* struct policy *, each name once per list */
	struct map by_name[POLICY_LISTS]; /* the same policies */
};

const char *policy_list_key(enum policy_list list); /* "resourcePolicies", … */

/* {count, seconds, bytes, cost, soft, shared, burst}, as a plan of a PortalAPI has it. Returns NULL
 * for NULL. */
struct json *policy_limit_json(struct arena *a, const struct policy *p);

/* Copies the policies, but not their strings. */
struct policies policies_copy(struct arena *a, const struct policies *p);

void policies_defaults(struct arena *a, struct policies *ret);

/* p with the two policies that every gateway needs; the defaults where p is NULL. */
void policies_complete(struct arena *a, const struct policies *p, struct policies *ret);

/* Replaces the policy of that name. Copies p, not its strings. */
void policies_put(
	struct arena *a, struct policies *p, enum policy_list list, const struct policy *policy);

/* NULL: none of that name. */
const struct policy *policies_get(
	const struct policies *p, enum policy_list list, const char *name);

/* The document. Equal policies in equal order give equal bytes. */
char *policies_yaml(struct arena *a, const struct policies *p);
struct json *policies_json(struct arena *a, const struct policies *p);

/* The document as JSON, as lib/yaml read it. ERR_INVALID names the path of what is wrong. */
bool policies_read(struct arena *a, const struct json *document, struct policies *ret,
	struct err *err) MUST_CHECK;

#endif
