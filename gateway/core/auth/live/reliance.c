#include "gateway/core/auth/live/reliance.h"

#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/decision.h"
#include "lib/base/str.h"

/* Opaque tokens count as other callers: while the portal is down, no pod can check its own. */
static unsigned int scheme_callers(const struct core *core, size_t i)
{
	const struct contract_scheme *scheme = &core->contract->schemes[i];
	const struct credential_set *set = core->credentials ? &core->credentials->sets[i] : NULL;

	if (scheme->type != SCHEME_API_KEY || scheme->has_consumers || (set && set->has_consumers))
		return CALLERS_OTHER;
	/* The Security's users get their keys from the gateway itself. */
	return set && set->n_users > 0 ? CALLERS_OF_PORTAL | CALLERS_OTHER : CALLERS_OF_PORTAL;
}

static unsigned int operation_callers(const struct core *core, const struct contract_operation *op)
{
	unsigned int callers = !op->secured || op->optional ? CALLERS_OTHER : 0;

	if (!op->secured && !op->identifies_callers)
		return callers;
	for (size_t i = 0; i < op->n_issuers; i++) {
		const char *issuer = core->contract->issuers[op->issuers[i]].issuer;

		callers |= str_eq(issuer, core->portal.issuer) ? CALLERS_OF_PORTAL : CALLERS_OTHER;
	}
	for (size_t i = 0; i < op->n_schemes; i++)
		callers |= scheme_callers(core, op->schemes[i]);
	return callers;
}

unsigned int reliance_callers(const struct core *core)
{
	const struct contract *c = core->contract;
	unsigned int callers = 0;

	if (!core->portal.issuer)
		return CALLERS_OTHER;
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			for (size_t k = 0; k < api->paths[i].n_operations; k++)
				callers |= operation_callers(core, &api->paths[i].operations[k]);
	return callers;
}

void reliance_set_blocks(struct core *core, const struct revoked *blocks)
{
	for (size_t i = 0; i < core->contract->n_apis; i++)
		core->documents[i].is_blocked =
			revoked_document(blocks, core->contract->apis[i].base_path).is_blocked;
}
