/* Finds the edits of a Security after which one of its callers is refused. */
#ifndef CLI_MANIFESTS_DIFF_SECURITY_EDITS_H
#define CLI_MANIFESTS_DIFF_SECURITY_EDITS_H

struct reader;
struct version;

/* Compares both versions of the Security with this name. The contents of a Secret that it names are
 * compared only if both versions have that Secret. */
void security_edits_warn(
	struct reader *r, const struct version *old, const struct version *fresh, const char *name);

/* Returns whether a field of a Security, such as "consumers[].scopes", is either compared or known
 * to lock nobody out. The fields of an entry are named without "securityConfig[].". */
bool security_edits_know_field(const char *field);

#endif
