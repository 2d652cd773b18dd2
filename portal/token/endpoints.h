/* Handlers of the token service's routes: see routes.c. */
#ifndef PORTAL_TOKEN_ENDPOINTS_H
#define PORTAL_TOKEN_ENDPOINTS_H

struct txn;

void endpoint_register(struct txn *t);
void endpoint_token(struct txn *t);
void endpoint_revoke(struct txn *t);
void endpoint_introspect(struct txn *t);
void endpoint_soap(struct txn *t);
void endpoint_jwks(struct txn *t);
void endpoint_metadata(struct txn *t);
void endpoint_live(struct txn *t);

#endif
