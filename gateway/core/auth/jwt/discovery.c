#include "gateway/core/auth/jwt/discovery.h"

#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

const char *discovery_url(struct arena *a, const char *issuer, struct err *err)
{
	struct contract_target target;

	if (!contract_target_parse(a, issuer, &target, err))
		return NULL;
	/* OpenID Connect Discovery, section 4: a slash at the end of the issuer is dropped. */
	return arena_printf(a, "%s%s.well-known/openid-configuration", issuer,
		str_ends(issuer, "/") ? "" : "/");
}

/* Returns a member's text, or NULL unless it is printable. Messages quote it, so it must not
 * contain a line break. */
static const char *member_url(const struct json *configuration, const char *name)
{
	const char *text = json_get_str(configuration, name);

	return !str_empty(text) && span_is_printable(span_of(text)) ? text : NULL;
}

static bool configuration_check(
	struct arena *a, const char *issuer, const struct json *v, struct err *err)
{
	const char *named = member_url(v, "issuer");
	const char *url = member_url(v, "jwks_uri");
	struct contract_target target;
	const char *path;

	if (!named || !url)
		return err_set(err, ERR_INVALID,
			"the response is not an OpenID configuration: expected JSON with issuer and jwks_uri");
	if (!str_eq(named, issuer))
		return err_set(err, ERR_INVALID,
			"the OpenID configuration has issuer \"%.200s\", expected \"%.200s\"",
			named, issuer);
	if (!jwks_url_parse(a, url, &target, &path, err))
		return err_wrap(err, "jwks_uri");
	if (!target.tls && span_starts_nocase(span_of(issuer), "https:"))
		return err_set(err, ERR_INVALID,
			"jwks_uri is \"%.200s\", expected https as in the issuer", url);
	return true;
}

const char *discovery_read(
	struct arena *a, const char *issuer, struct span configuration, struct err *err)
{
	struct err ignored;
	const struct json *v = json_parse(a, configuration.at, configuration.n, &ignored);

	return configuration_check(a, issuer, v, err) ? json_get_str(v, "jwks_uri") : NULL;
}
