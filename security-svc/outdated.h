/* Updates the Secret that security-svc generates for gateways, while its Security is not Ready.
 *
 * The Secret gains no issuer, public key or key manager. Revocations still apply, so that a mistake
 * elsewhere in the object cannot preserve a caller's access. What the spec no longer names is
 * removed (withdrawn.h). Valid entries of `deny` are added to the previous ones, a list that is too
 * large closes the Security, and shared keys follow their Secrets. The users are those that
 * are valid now. `consumers` is updated, too: an invalid consumer keeps its last valid form, but
 * only with the keys that it still lists.
 */
#ifndef SECURITY_SVC_OUTDATED_H
#define SECURITY_SVC_OUTDATED_H

#include "lib/base/span.h"

struct plan;
struct security;
struct world;

/* Applies the revocations to `last`, the text of the policy that gateways have. Returns the new
 * text, or NULL if `last` is no policy. */
const char *outdated_policy(const struct world *w, const struct security *s, struct span last);

/* Applies the revocations, and annotates the Secret as outdated for api-svc, which does not read
 * the Security. Does nothing if the Secret does not exist. */
void outdated_secret_apply(struct plan *p, const struct security *s);

#endif
