/* Finds the people and the scopes that the portal's stricter defaults affect. */
#ifndef CLI_MANIFESTS_REVIEW_PORTAL_H
#define CLI_MANIFESTS_REVIEW_PORTAL_H

struct inputs;
struct review;

/* Reports an OpenID provider whose accounts were subscribers without being in a listed group. */
void portal_review_default_role(const struct review *r);

/* Reports the API's scopes that have no groups, unless the portal has unlistedScopeGroups. */
void portal_review_scopes(struct review *r, const struct inputs *in);

#endif
