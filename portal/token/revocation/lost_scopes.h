/* Revokes the tokens of applications that have lost a scope (see token/grants.h). */
#ifndef PORTAL_TOKEN_REVOCATION_LOST_SCOPES_H
#define PORTAL_TOKEN_REVOCATION_LOST_SCOPES_H

struct txn;

/* The background task, which responds with 202 if it has more to do. It needs complete caches, and
 * must run after each change of the catalog, of the portal's settings, of a person's groups or of
 * an application. */
void lost_scopes_revoke(struct txn *t);

#endif
