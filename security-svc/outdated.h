/* The Secret of a Security that is not Ready.
 *
 * It keeps its issuers, keys and passwords. But a mistake elsewhere in the object must not keep a
 * caller in: the valid entries of `deny` are added to the last ones, and `consumers` applies, where
 * an invalid entry keeps its last valid form, with the keys that it still lists.
 */
#ifndef SECURITY_SVC_OUTDATED_H
#define SECURITY_SVC_OUTDATED_H

struct plan;
struct security;

/* Does nothing without a live Secret. Its annotation tells api-svc, which reads the Secret and not
 * the Security. */
void outdated_secret_apply(struct plan *p, const struct security *s);

#endif
