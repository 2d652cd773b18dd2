/* Maintains the Secret that passes deny lists (spec.deny of a Security) to an API's gateway (ADR
 * 106).
 *
 * The Secret has an entry <security>.json for each Security with public keys, even if that Security
 * denies nobody. The entry also lists the Security's issuers, and is closed when the Security is
 * deleted. Pods mount the whole Secret, so a change reaches them without a restart, even while the
 * API is invalid.
 *
 * An APIPolicy's Security that accepts the portal's API keys also gets an entry.
 */
#ifndef API_SVC_POD_DENY_LISTS_H
#define API_SVC_POD_DENY_LISTS_H

#include "lib/base/vec.h"

struct arena;
struct inputs;
struct json;
struct needs;
struct plan;

void deny_lists_need(const struct inputs *in, struct needs *n);

/* Writes the Secret. Unused entries are dropped only if rolled_out is true, when no pod needs
 * them. */
void deny_lists_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns a Security's entry in base64, or NULL if the Security is gone or has credentials
 * other than a shared key. The entry never contains that key. */
const char *deny_lists_entry(const struct inputs *in, const char *security);

/* Works like security_policy_close, for an entry or a copy of credentials in base64. `file` may be
 * NULL. */
const char *deny_lists_close(struct arena *a, const char *file, const char *closure);

/* Returns whether such an entry is that of a deleted Security. `file` may be NULL. */
bool deny_lists_entry_is_deleted(struct arena *a, const char *file);

/* Returns the names (const char *) of the Securities in the live Secret, and of those in
 * in->served_securities. */
struct vec deny_lists_securities(const struct inputs *in);

/* Returns the Securities (const char *) of which a member has copies of credentials. A member lists
 * them on this Secret, because its SharedGateway may not list Secrets. */
struct vec deny_lists_credentials(struct arena *a, const struct json *secret);

/* Returns the source for a projected volume. */
struct json *deny_lists_source(const struct inputs *in);

#endif
