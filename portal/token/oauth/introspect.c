/* POST /oauth2/introspect (RFC 7662), with which gateways and other servers check access tokens. */
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/token/access.h"
#include "portal/token/endpoints.h"
#include "portal/token/oauth/inquirer.h"
#include "portal/token/oauth/oauth.h"

void endpoint_introspect(struct txn *t)
{
	const char *token = oauth_field(t, "token");
	const struct json *claims;
	struct application app;
	enum key_type type;

	if (!inquirer_is_known(t))
		return;
	if (!token) {
		oauth_refuse(t, 400, "invalid_request", "token is missing");
		return;
	}
	claims = access_token_read(t, token, &app, &type);
	if (t->incomplete)
		return;
	if (!claims || suspension_of(t, app.owner)) {
		oauth_reply(t, json_format(t->arena, "{'active':false}"));
		return;
	}
	oauth_reply(t, access_introspection(t->arena, claims));
}
