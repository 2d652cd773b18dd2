/* Implements the setting `forwardToken`, which passes a client's token on to the backend.
 *
 * The operator's default Security and the Securities of APIPolicies are shared between teams. A
 * backend could replay their tokens at another team's API, so only an APIPolicy may forward them.
 *
 * An API that asks to forward such tokens only gets a warning. With an error, a new APIPolicy could
 * make the API invalid, and so fail to reach its gateway.
 */
#ifndef COMPILER_COMPILE_FORWARD_TOKEN_H
#define COMPILER_COMPILE_FORWARD_TOKEN_H

#include "compiler/openapi/model.h"

/* Returns whether the API or one of its operations has `forwardToken`. */
bool forward_token_is_used(const struct model *m);

/* Warns of each shared Security that the document accepts, but whose tokens it cannot forward. */
void forward_token_check(const struct toolkit_inputs *in, struct model *m);

/* Runs that check, and sets api->forwarded from the contract's issuers and schemes. */
void forward_token_put(const struct toolkit_inputs *in, struct model *m, const struct contract *c,
	struct contract_api *api);

/* Reports an error for each backend whose credentials in a document conflict with the forwarded
 * token. */
void forward_token_check_logins(struct reader *whole, const struct contract *c);

#endif
