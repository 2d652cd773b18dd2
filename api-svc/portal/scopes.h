/* Decides to whom the portal grants an API's scopes. spec.portal.scopeGroups and a document's
 * x-scopes-bindings list the groups that get a scope. The portal's settings decide on any other
 * scope. Gateways know nothing of these groups. */
#ifndef API_SVC_PORTAL_SCOPES_H
#define API_SVC_PORTAL_SCOPES_H

struct contract_api;
struct inputs;
struct json;

/* Refuses an entry of spec.portal.scopeGroups that is unknown or contradicts a document.
 * During a rollback, it instead completes the field in in->api from the image's history entry. */
void scopes_read(struct inputs *in);

/* Applies spec.portal.scopeGroups to the spec of a PortalAPI, even while the API is invalid. */
void scopes_restrict(const struct inputs *in, struct json *spec);

/* Returns {"<scope>": ["<group>"]} for the listed scopes of one compiled document. */
struct json *scopes_groups(const struct inputs *in, const struct contract_api *api);

#endif
