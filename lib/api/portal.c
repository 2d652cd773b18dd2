#include "lib/api/portal.h"

#include <string.h>

#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

char *portal_status_name(struct arena *a, const char *ns, const char *api)
{
	const char *name = arena_printf(a, "%s/%s", ns, api);

	return arena_printf(a, PORTAL_STATUS_PREFIX "%.32s", sha256_hex(a, name, strlen(name)));
}

static const char *entry_read(struct arena *a, const struct json *config_map, const char *key)
{
	const char *text = json_str(json_path(config_map, "data", key, NULL));

	return str_empty(text) ? NULL : arena_dup(a, text);
}

bool portal_trust_read(
	struct arena *a, const struct json *config_map, struct portal_trust *ret, struct err *err)
{
	const struct portal_trust t = {
		.issuer = entry_read(a, config_map, "issuer"),
		.audience = entry_read(a, config_map, "audience"),
		.jwks_url = entry_read(a, config_map, "jwksURL"),
		.live_url = entry_read(a, config_map, "liveURL"),
		.jwks = entry_read(a, config_map, "jwks"),
		.ca = entry_read(a, config_map, "ca.crt"),
	};

	if (!t.issuer)
		return err_set(err, ERR_INVALID, "issuer: is missing, expected the issuer's name");
	if (!t.audience) /* without it, tokens meant for other services would open every API */
		return err_set(err, ERR_INVALID,
			"audience: is missing, expected the audience of the portal's tokens");
	if (!t.jwks_url || !security_is_url(t.jwks_url))
		return err_set(err, ERR_INVALID, "jwksURL: expected a URL, http:// or https://");
	if (t.live_url && !security_is_url(t.live_url))
		return err_set(err, ERR_INVALID, "liveURL: expected a URL, http:// or https://");
	*ret = t;
	return true;
}

bool portal_has_url(const char *issuer, const char *url)
{
	static const char service[] = "://wso2apim", token_path[] = "/oauth2/token";
	const char *host = url ? strstr(url, "://") : NULL;
	size_t n;

	if (!host)
		return false;
	if (str_starts(host, service) && strcspn(host + strlen(service), ".:/") == 0)
		return true;
	if (!issuer || !str_ends(issuer, token_path))
		return false;
	n = strlen(issuer) - strlen(token_path);
	return strncmp(url, issuer, n) == 0 &&
	       (!url[n] || str_eq(url + n, "/") || str_starts(url + n, "/oauth2/") ||
		       str_eq(url + n, SECURITY_SOAP_PATH));
}
