/* Explains the most common mistake of a first call: an API key that is sent as a bearer token. */
#ifndef GATEWAY_CORE_AUTH_MISPLACED_KEY_H
#define GATEWAY_CORE_AUTH_MISPLACED_KEY_H

struct decision;

/* If the bearer token of a request with status 401 is an API key of the portal or of a gateway,
 * replaces the description with one that names the key's place. Status and code are unchanged.
 * The verdict may become a wait for the client's budget, because a signature is verified. */
void misplaced_key_explain(struct decision *d);

#endif
