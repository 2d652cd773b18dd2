/* Finds out whether a gateway accepts the tokens and API keys that the portal issues. */
#ifndef API_SVC_INPUTS_PORTAL_ISSUER_H
#define API_SVC_INPUTS_PORTAL_ISSUER_H

struct contract;
struct contract_operation;
struct inputs;

/* Returns the portal's issuer, or NULL if no portal is installed. */
const char *portal_issuer_get(const struct inputs *in);

/* Returns whether the operation may accept a credential of that issuer. */
bool operation_accepts_portal(
	const struct contract *c, const struct contract_operation *op, const char *portal_issuer);

#endif
