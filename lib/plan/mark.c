#include "lib/plan/mark.h"

#include "lib/api/api.h"
#include "lib/api/limit/policies.h"
#include "lib/api/security.h"
#include "lib/base/str.h"

/* The objects with a fixed name that many reconciles read, and that services may therefore cache.
 * An object that is not listed here is not cached, and costs each new API a request to the API
 * server. tests/golden/requests records these requests. */
static const struct {
	enum kind kind;
	const char *name;
} shared[] = {
	{ KIND_CONFIG_MAP, "mgw-deployment-configs" },
	{ KIND_CONFIG_MAP, CALLER_POLICIES_CONFIG_MAP },
	{ KIND_CONFIG_MAP, POLICIES_CONFIG_MAP },
	{ KIND_SECRET, "docker-registry-credentials" },
	{ KIND_SECRET, "gateway-backend-jwt" },
	{ KIND_SECRET, "gateway-clients" },
	{ KIND_SECRET, API_REPLICAS },
	{ KIND_SERVICE, API_REPLICAS },
	{ KIND_SECRET, DEFAULT_SECURITY "-security" },
	{ KIND_SECURITY, DEFAULT_SECURITY },
};

bool mark_covers(const char *system_ns, struct ref ref)
{
	if (ref.kind == KIND_API_POLICY)
		return true;
	if ((ref.kind == KIND_CONFIG_MAP || ref.kind == KIND_SECRET) && str_eq(ref.ns, system_ns))
		return true;
	for (size_t i = 0; i < ARRAY_LEN(shared); i++)
		if (shared[i].kind == ref.kind && str_eq(shared[i].name, ref.name))
			return true;
	return false;
}
