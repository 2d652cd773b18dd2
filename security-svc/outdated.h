/* Updates the Secret that security-svc generates for gateways, while its Security is not Ready.
 *
 * The Secret keeps its last valid issuers, public keys and passwords. Revocations still apply, so
 * that a mistake elsewhere in the object cannot preserve a caller's access. Valid entries of `deny`
 * are added to the previous ones, shared keys follow their Secrets, and `consumers` is updated. An
 * invalid consumer keeps its last valid form, but only with the keys that it still lists.
 */
#ifndef SECURITY_SVC_OUTDATED_H
#define SECURITY_SVC_OUTDATED_H

struct plan;
struct security;

/* Applies the revocations, and annotates the Secret as outdated for api-svc, which does not read
 * the Security. Does nothing if the Secret does not exist. */
void outdated_secret_apply(struct plan *p, const struct security *s);

#endif
