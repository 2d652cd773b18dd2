/* The discovery endpoints: the key set (RFC 7517) and the server's metadata (RFC 8414). */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/token/claims.h"
#include "portal/token/endpoints.h"

void endpoint_jwks(struct txn *t)
{
	const struct keyring *k = keyring_get(t);

	if (!k)
		return;
	web_reply_text(&t->response, 200, "application/jwk-set+json", arena_dup(t->arena, k->jwks));
	web_reply_header(t->arena, &t->response, "Cache-Control", "max-age=300");
}

void endpoint_metadata(struct txn *t)
{
	struct arena *a = t->arena;
	const char *url = t->portal->url;

	/* No supported grant uses an authorization endpoint, so there are no response types.
	 * Section 2 still requires response_types_supported. */
	web_reply_json(a, &t->response, 200,
		json_format(a,
			"{'issuer':%s,'token_endpoint':%s,'jwks_uri':%s,'revocation_endpoint':%s,"
			"'introspection_endpoint':%s,'response_types_supported':[],"
			"'grant_types_supported':['client_credentials','refresh_token','password'],"
			"'token_endpoint_auth_methods_supported':['client_secret_basic','client_secret_post'],"
			"'revocation_endpoint_auth_methods_supported':"
			"['client_secret_basic','client_secret_post'],"
			"'introspection_endpoint_auth_methods_supported':"
			"['client_secret_basic','client_secret_post']}",
			claims_issuer(t), claims_issuer(t), arena_printf(a, "%s/oauth2/jwks", url),
			arena_printf(a, "%s/oauth2/revoke", url),
			arena_printf(a, "%s/oauth2/introspect", url)));
}
