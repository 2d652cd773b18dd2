/* Decides to whom the portal grants an API's scopes. spec.portal.scopeGroups and a document's
 * x-scopes-bindings restrict a scope to groups, and every subscriber can get any other scope.
 * Gateways know nothing of these groups. */
#ifndef API_SVC_PORTAL_SCOPES_H
#define API_SVC_PORTAL_SCOPES_H

#include <stdbool.h>

struct arena;
struct contract;
struct contract_api;
struct contract_operation;
struct inputs;
struct json;

/* Refuses an entry of spec.portal.scopeGroups that is unknown or contradicts a document.
 * During a rollback, it instead completes the field in in->api from the image's history entry, and
 * sets in->rollback.freed_scopes. */
void scopes_read(struct inputs *in);

/* Applies spec.portal.scopeGroups to the spec of a PortalAPI, even while the API is invalid. */
void scopes_restrict(const struct inputs *in, struct json *spec);

/* Returns {"<scope>": ["<group>"]} for the restricted scopes of one compiled document. */
struct json *scopes_groups(const struct inputs *in, const struct contract_api *api);

/* Returns the names of the API's Securities that accept the portal's tokens. */
struct json *scopes_portal_securities(const struct inputs *in);

/* Returns whether the operation accepts one of the Securities in a list of names. */
bool operation_accepts_any(const struct contract *c, const struct contract_operation *op,
	const struct json *securities);

/* Returns a text that lists the scopes which rules require and every subscriber can get, or NULL if
 * there are none. Only the operations that accept one of `portal_securities` count. */
const char *scopes_unrestricted(
	const struct inputs *in, const struct contract *c, const struct json *portal_securities);

#endif
