/* One Security: its Secrets → Secret `<security>-security` with the compiled policy.
 *
 * Conditions: Accepted, ResolvedRefs (make up Ready), CertificatesValid, IssuersUsable,
 * KeyCompromised, UnusedFields. While it is not Ready, gateways go on with the keys that they have
 * (outdated.h).
 */
#ifndef SECURITY_SVC_SECURITY_H
#define SECURITY_SVC_SECURITY_H

#include "lib/base/attr.h"

struct err;
struct needs;
struct plan;
struct world;

void security_needs(const struct world *w, struct needs *n);
bool security_reconcile(const struct world *w, struct plan *p, struct err *err) MUST_CHECK;

#endif
