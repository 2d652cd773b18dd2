/* The API portal as an issuer of tokens.
 *
 * While ConfigMap `portal` announces it, the default Security of the operator's namespace accepts
 * the portal's tokens beside those of its own issuers. The issuer is added when the Security is
 * compiled: its spec belongs to users and is never written. Gateways fetch the portal's keys, so
 * that a key rotation changes nothing here.
 */
#ifndef SECURITY_SVC_ANNOUNCEMENT_H
#define SECURITY_SVC_ANNOUNCEMENT_H

#include "lib/base/attr.h"

struct arena;
struct err;
struct needs;
struct portal_trust;
struct world;

/* Requests the ConfigMap, but only when the default Security is reconciled. */
void announcement_need(const struct world *w, struct needs *n);

/* Reports whether the default Security is being reconciled and the ConfigMap exists. */
bool announcement_exists(const struct world *w);

/* Decodes the ConfigMap. Fails with ERR_INVALID and the name of the invalid entry. */
bool announcement_read(struct arena *a, const struct world *w, struct portal_trust *ret,
	struct err *err) MUST_CHECK;

#endif
