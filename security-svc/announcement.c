#include "security-svc/announcement.h"

#include <string.h>

#include "lib/api/portal.h"
#include "lib/base/err.h"
#include "lib/plan/world.h"
#include "lib/x509/chain.h"
#include "security-svc/operator.h"

static const struct json *config_map(const struct world *w)
{
	return world_get(w, KIND_CONFIG_MAP, w->system_ns, PORTAL_CONFIG_MAP);
}

void announcement_need(const struct world *w, struct needs *n)
{
	if (operator_owns(w))
		need_input(n, KIND_CONFIG_MAP, w->system_ns, PORTAL_CONFIG_MAP);
}

bool announcement_exists(const struct world *w)
{
	return operator_owns(w) && config_map(w);
}

bool announcement_read(
	struct arena *a, const struct world *w, struct portal_trust *ret, struct err *err)
{
	if (!portal_trust_read(a, config_map(w), ret, err))
		return false;
	if (!ret->ca)
		return true;
	/* Normalize the PEM text, so that a change of whitespace does not change the settings of
	 * every API that trusts the portal. */
	ret->ca = chain_pem(a, ret->ca, strlen(ret->ca), err);
	return ret->ca || err_wrap(err, "ca.crt");
}
