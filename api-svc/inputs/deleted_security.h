/* Decides whether a Security that gateways use was deleted, which closes its file (ADR 106).
 *
 * That takes proof: both the Security and its compiled Secret were read, and are missing. A restore
 * brings back the Secret first, and a Security that is not Ready has no need of one. */
#ifndef API_SVC_INPUTS_DELETED_SECURITY_H
#define API_SVC_INPUTS_DELETED_SECURITY_H

struct inputs;
struct needs;

/* Requests the Security's compiled policy, and if that is missing, what security_is_deleted needs.
 */
void security_need_presence(const struct inputs *in, struct needs *n, const char *name);

/* Returns false for the Securities of the operator's namespace while the operator is being removed,
 * because its gateways keep serving. */
bool security_is_deleted(const struct inputs *in, const char *name);

#endif
