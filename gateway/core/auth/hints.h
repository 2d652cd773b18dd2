/* Explains the common mistakes of a first call in the description of its 401. Status and code are
 * unchanged. */
#ifndef GATEWAY_CORE_AUTH_HINTS_H
#define GATEWAY_CORE_AUTH_HINTS_H

struct decision;

/* If the bearer token is an API key of the portal or of a gateway, names the key's place. The
 * verdict may become a wait for the client's budget, because a signature is verified. */
void misplaced_key_explain(struct decision *d);

/* If a credential is missing, or may be a key that was sent as a token, names the places of all
 * that the operation accepts. The place of an API key depends on each API's document, so it can
 * differ between the APIs of one host. */
void missing_credentials_explain(struct decision *d);

#endif
