/* Finds what the spec of a Security that is not Ready no longer names, although its last valid
 * policy has it. A Secret that is missing or invalid withdraws nothing. */
#ifndef SECURITY_SVC_WITHDRAWN_H
#define SECURITY_SVC_WITHDRAWN_H

struct security;
struct security_policy;
struct world;

/* Removes such issuers, certificates, audiences and values of claims from a policy of type jwt. The
 * portal's issuer is kept. */
void withdrawn_issuers_remove(
	const struct world *w, const struct security *s, struct security_policy *policy);

/* Returns whether the spec no longer names the key manager of a policy of type oauth. */
bool key_manager_is_withdrawn(
	const struct world *w, const struct security *s, const struct security_policy *policy);

#endif
