#include "security-svc/compromised.h"

#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "security-svc/compile.h"

enum {
	MAX_PATCH = 24 * 1024, /* a condition's message has at most 32 KiB */
};

/* Returns the issuer's JWKS URL if the issuer is our portal, and otherwise NULL. */
static const char *known_jwks_url(const struct compiled *c, const struct security_entry *e)
{
	return c->portal && str_eq(e->issuer, c->portal->issuer) ? c->portal->jwks_url : NULL;
}

/* Returns a patch operation that moves an issuer that is written directly under spec into
 * spec.securityConfig, because only the entries of that list can have a jwksURL. */
static struct json *flat_spec_replace(
	struct arena *a, const struct compiled *c, const struct security_entry *e, const char *url)
{
	struct json *entry = json_prune(json_format(a,
		"{'issuer':%s,'audience':%s,'jwksURL':%s,'claims':%j,'scopePrefix':%s}", e->issuer,
		e->audience, url, e->claims, e->scope_prefix));

	if (e->validate_subscription)
		json_set_bool(a, entry, "validateSubscription", true);
	return json_format(a, "{'op':'replace','path':'/spec','value':%j}",
		json_prune(json_format(a, "{'type':'JWT','securityConfig':[%j],'deny':%j}", entry,
			c->policy.deny)));
}

/* Converts "spec.securityConfig[2]" to the JSON Pointer "/spec/securityConfig/2" (RFC 6901). */
static const char *pointer_from_path(struct arena *a, const char *path)
{
	char *p = arena_printf(a, "/%s", path);

	for (char *at = p; *at; at++)
		if (strchr(".[", *at))
			*at = '/';
		else if (*at == ']')
			*at = '\0';
	return p;
}

static void certificate_replace(
	struct arena *a, struct json *patch, const struct security_entry *e, const char *url)
{
	const char *entry = pointer_from_path(a, e->path);

	json_add(patch, json_format(a, "{'op':'remove','path':%s}",
				arena_printf(a, "%s/certificate", entry)));
	json_add(patch, json_format(a, "{'op':'add','path':%s,'value':%s}",
				arena_printf(a, "%s/jwksURL", entry), url));
}

/* Builds a JSON Patch (RFC 6902) that replaces each compromised certificate with a jwksURL. Removal
 * alone could make the entry invalid, and gateways would then keep the old key. */
static struct json *patch_build(struct arena *a, const struct compiled *c, bool *ret_is_complete)
{
	struct json *list = json_array(a);

	*ret_is_complete = true;
	vec_foreach (const struct security_entry *, e, &c->compromised) {
		const char *known = known_jwks_url(c, e);
		const char *url = known ? known : "URL";

		*ret_is_complete = *ret_is_complete && known;
		if (str_eq(e->path, "spec"))
			json_add(list, flat_spec_replace(a, c, e, url));
		else
			certificate_replace(a, list, e, url);
	}
	return list;
}

/* Quotes JSON for a shell. Single quotes inside are escaped, so that an issuer's name cannot inject
 * commands into the line that an administrator copies. */
static const char *shell_quote(struct arena *a, const char *json)
{
	struct str s;

	str_init(&s, a, MAX_PATCH);
	str_add(&s, "'");
	for (const char *c = json; *c; c++)
		if (*c == '\'')
			str_add(&s, "\\u0027");
		else
			str_addc(&s, *c);
	str_add(&s, "'");
	return s.overflow ? "''" : s.ptr; /* kubectl refuses an empty patch */
}

struct check compromised_check(const struct world *w, const struct compiled *c)
{
	const struct ref *root = &w->root_ref;
	const struct security_entry *first;
	bool is_complete;
	const char *text;

	if (c->compromised.n == 0)
		return CHECK_NONE;
	first = c->compromised.at[0];
	text = shell_quote(w->arena, json_text(w->arena, patch_build(w->arena, c, &is_complete)));
	return check_failed(w->arena, COND_KEY_COMPROMISED, REASON_PRIVATE_KEY_IS_PUBLIC,
		PATIENCE_NONE,
		"Secret \"%s\" has the default certificate of WSO2 API Manager. Its private key is "
		"public: anybody can sign tokens that gateways accept. To remove it%s: kubectl patch "
		"security %s -n %s --type=json -p %s",
		first->certificate,
		is_complete ? "" : ", with the address of your issuer's own keys instead of URL",
		root->name, root->ns, text);
}
