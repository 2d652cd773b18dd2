#include "api-svc/inputs/portal_issuer.h"

#include "api-svc/inputs/inputs.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/portal.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

const char *portal_issuer_get(const struct inputs *in)
{
	const struct json *portal =
		world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);

	return json_get_str(json_get(portal, "data"), "issuer");
}

bool operation_accepts_portal(
	const struct contract *c, const struct contract_operation *op, const char *portal_issuer)
{
	/* Basic authentication and a Security with its own consumers accept only the callers that
	 * they list. Other schemes may accept the portal's keys or tokens. */
	for (size_t i = 0; i < op->n_schemes; i++)
		if (c->schemes[op->schemes[i]].type != SCHEME_BASIC &&
			!c->schemes[op->schemes[i]].has_consumers)
			return true;
	for (size_t i = 0; i < op->n_issuers; i++) {
		const char *issuer = c->issuers[op->issuers[i]].issuer;

		if (!issuer || str_eq(issuer, portal_issuer))
			return true;
	}
	return false;
}
