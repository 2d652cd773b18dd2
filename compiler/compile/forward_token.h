/* `forwardToken`: decides whose tokens an API's backends get.
 *
 * The operator's default Security and those of policies are shared: their tokens may be valid at
 * the APIs of other teams, so only a policy can forward them. An API that asks for them gets a
 * warning and not an error, because an error would keep a new policy from its gateway.
 */
#ifndef COMPILER_COMPILE_FORWARD_TOKEN_H
#define COMPILER_COMPILE_FORWARD_TOKEN_H

#include "compiler/openapi/model.h"

/* Warns of each shared Security that the document accepts, but whose tokens it cannot forward. */
void forward_token_check(const struct toolkit_inputs *in, struct model *m);

/* Runs that check, and sets api->forwarded from the contract's issuers and schemes. */
void forward_token_put(const struct toolkit_inputs *in, struct model *m, const struct contract *c,
	struct contract_api *api);

/* Reports an error for each endpoint whose login in a document conflicts with the token. */
void forward_token_check_logins(struct reader *whole, const struct contract *c);

#endif
