/* Writes the WWW-Authenticate headers of a refusal (RFC 9110, 11.6.1, and RFC 6750, 3). */
#ifndef GATEWAY_CORE_AUTH_CHALLENGE_H
#define GATEWAY_CORE_AUTH_CHALLENGE_H

#include "lib/base/span.h"

struct contract_operation;
struct decision;
struct str;

#define CHALLENGE_INSUFFICIENT_SCOPE "Bearer realm=\"api\", error=\"insufficient_scope\""

/* Adds the challenges to the verdict if it is a 401, or a 403 for a missing scope. */
void challenges_add(struct decision *d);

/* Appends the parameter `scope`, with the operation's scopes as that server names them. */
void challenge_add_scopes(const struct decision *d, struct span server, struct str *s);

/* Returns the name under which a client must request the scope from that server. Entra ID expects a
 * prefix, although its tokens contain only the short name. */
const char *scope_at_server(const struct decision *d, const struct contract_operation *op,
	struct span server, const char *scope);

#endif
