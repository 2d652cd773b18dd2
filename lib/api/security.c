#include "lib/api/security.h"

#include "lib/api/caller/claims.h"
#include "lib/api/caller/deny.h"
#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_ENTRIES = 64,
	MAX_SCOPE_PREFIX = 256,
	MAX_SECRET_ENTRY = 253,
	JWT = 1 << SECURITY_JWT,
	OAUTH = 1 << SECURITY_OAUTH,
	BASIC = 1 << SECURITY_BASIC,
	APIKEY = 1 << SECURITY_APIKEY,
};

static const char *const type_names[] = {
	[SECURITY_UNKNOWN] = "unknown",
	[SECURITY_JWT] = "jwt",
	[SECURITY_OAUTH] = "oauth",
	[SECURITY_BASIC] = "basic",
	[SECURITY_APIKEY] = "apikey",
};

static const struct field entry_fields[] = {
	{ "certificate", offsetof(struct security_entry, certificate), FIELD_STRING, FIELD_NAME, 0,
		0 },
	{ "alias", offsetof(struct security_entry, alias), FIELD_STRING, 0, 0, 0 },
	{ "endpoint", offsetof(struct security_entry, endpoint), FIELD_STRING, 0, 0, 0 },
	{ "introspectionUrl", offsetof(struct security_entry, introspection_url), FIELD_STRING, 0,
		0, 0 },
	{ "external", offsetof(struct security_entry, external), FIELD_BOOL, 0, 0, 0 },
	{ "credentials", offsetof(struct security_entry, credentials), FIELD_STRING, FIELD_NAME, 0,
		0 },
	{ "issuer", offsetof(struct security_entry, issuer), FIELD_STRING, 0, 0, 0 },
	{ "audience", offsetof(struct security_entry, audience), FIELD_STRING, 0, 0, 0 },
	{ "jwksURL", offsetof(struct security_entry, jwks_url), FIELD_STRING, 0, 0, 0 },
	{ "claims", offsetof(struct security_entry, claims), FIELD_OBJECT, 0, 0, 0 },
	{ "scopePrefix", offsetof(struct security_entry, scope_prefix), FIELD_STRING, 0, 0, 0 },
	{ "validateSubscription", offsetof(struct security_entry, validate_subscription),
		FIELD_BOOL, 0, 0, 0 },
	{ "validateAllowedAPIs", offsetof(struct security_entry, validate_allowed_apis), FIELD_BOOL,
		0, 0, 0 },
	{ "proxyVerifiesBinding", offsetof(struct security_entry, proxy_verifies_binding),
		FIELD_BOOL, 0, 0, 0 },
};

static const struct field shared_key_fields[] = {
	{ "secret", offsetof(struct shared_key_ref, secret), FIELD_STRING,
		FIELD_REQUIRED | FIELD_NAME, 0, 0 },
	{ "entry", offsetof(struct shared_key_ref, entry), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "base64", offsetof(struct shared_key_ref, is_base64), FIELD_BOOL, 0, 0, 0 },
};

struct written {
	const char *type;
};

/* clang-format off */
const struct spec_field security_fields[] = {
	SPEC_FIELD("type", type, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING, FIELD_REQUIRED),
	SPEC_GROUP("securityConfig[].", EFFECT_IN_PLACE, TENANTS_ALLOWED, entry_fields),
	SPEC_GROUP("securityConfig[].sharedKey.", EFFECT_ROLLOUT, TENANTS_ALLOWED, shared_key_fields),
	SPEC_GROUP("", EFFECT_IN_PLACE, TENANTS_ALLOWED, entry_fields),
	SPEC_GROUP("sharedKey.", EFFECT_ROLLOUT, TENANTS_ALLOWED, shared_key_fields),
	SPEC_GROUP("deny[].", EFFECT_IN_PLACE, TENANTS_ALLOWED, deny_fields),
	SPEC_GROUP("consumers[].", EFFECT_IN_PLACE, TENANTS_ALLOWED, consumer_fields),
	{ .field.key = NULL },
};
/* clang-format on */

/* Which types use which field; a field that its type does not use is reported. */
static const struct use {
	const char *key;
	unsigned int types;
} uses[] = {
	{ "certificate", JWT | OAUTH },
	{ "alias", 0 },
	{ "endpoint", OAUTH },
	{ "introspectionUrl", OAUTH },
	{ "external", OAUTH },
	{ "credentials", OAUTH | BASIC | APIKEY },
	{ "issuer", JWT | APIKEY },
	{ "audience", JWT | OAUTH | APIKEY },
	{ "jwksURL", JWT },
	{ "sharedKey", JWT },
	{ "scopePrefix", JWT },
	{ "validateSubscription", JWT },
	{ "validateAllowedAPIs", APIKEY },
	{ "proxyVerifiesBinding", JWT | OAUTH },
};

const char *security_type_name(enum security_type type)
{
	return type_names[type <= SECURITY_APIKEY ? type : SECURITY_UNKNOWN];
}

static enum security_type type_by_name(const char *text)
{
	for (enum security_type t = SECURITY_JWT; t <= SECURITY_APIKEY; t++)
		if (text && str_eq_nocase(text, type_names[t]))
			return t;
	return SECURITY_UNKNOWN;
}

/* ---- the object ---- */

static void decode_type(const struct json *spec, struct security *ret, struct findings *f)
{
	struct written w = { 0 };
	const char *text;

	spec_read(f, spec, security_fields, &w);
	text = w.type;
	ret->type = type_by_name(text);
	if (text && ret->type == SECURITY_UNKNOWN)
		finding_add(f, FINDING_UNKNOWN_TYPE, "spec.type",
			"\"%.32s\" is not a type, expected JWT, Oauth, basic or apiKey", text);
}

static void need(const struct security_entry *e, const char *value, const char *key,
	const char *expected, struct findings *f)
{
	if (!value)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, key),
			"is missing, expected %s", expected);
}

bool security_entry_uses_discovery(enum security_type type, const struct security_entry *e)
{
	return type == SECURITY_JWT && !e->certificate && !e->jwks_url && !e->shared_key &&
	       e->issuer && security_is_url(e->issuer) && !strpbrk(e->issuer, "?#");
}

bool security_entry_has_default_audience(const struct security_entry *e)
{
	json_foreach (claim, e->claims)
		if (e->shared_key || claim_replaces_audience(json_key(claim)))
			return false;
	return str_empty(e->audience) && !e->validate_subscription;
}

const char *security_entry_owner_error(struct arena *a, const struct security_entry *e)
{
	const struct public_issuer *issuer = public_issuer_find(e->issuer, e->audience);

	if (!issuer)
		return NULL;
	json_foreach (claim, e->claims)
		if (public_issuer_has_owner_claim(issuer, json_key(claim)))
			return NULL;
	return public_issuer_explain(a, issuer);
}

bool security_entry_uses_soap(const struct security_entry *e)
{
	return e->endpoint && (!e->external || str_ends(e->endpoint, SECURITY_SOAP_PATH));
}

const char *shared_key_name(struct arena *a, const struct shared_key_ref *ref)
{
	return arena_printf(
		a, "%s/%s%s", ref->secret, ref->entry, ref->is_base64 ? " (base64)" : "");
}

static bool text_is_secret_entry(const char *text)
{
	static const char allowed[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";

	return strlen(text) <= MAX_SECRET_ENTRY && text[strspn(text, allowed)] == '\0';
}

/* Its messages quote no value, because a user may have written the key itself. */
static void shared_key_decode(const struct json *v, struct security_entry *e, struct findings *f)
{
	struct shared_key_ref *ref = arena_alloc(f->arena, sizeof(*ref));
	const char *path = field_path(f, e->path, "sharedKey");

	e->shared_key = ref;
	if (!json_is_object(v)) {
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is a %s; store the key in a Secret, and write {secret: NAME, entry: ENTRY}",
			json_type_name(v));
		return;
	}
	fields_read(f, path, v, shared_key_fields, ARRAY_LEN(shared_key_fields), ref);
	if (ref->entry && !text_is_secret_entry(ref->entry))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "entry"),
			"is not the name of a Secret's entry, expected letters, digits, \"-\", \"_\" and \".\", as in JWT_SECRET");
	if (e->certificate || e->jwks_url)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"cannot be combined with %s; remove one of them, or give each its own entry of securityConfig",
			e->certificate ? "certificate" : "jwksURL");
}

static void check_introspection_url(const struct security_entry *e, struct findings *f)
{
	const char *path = field_path(f, e->path, "introspectionUrl");

	if (!security_is_url(e->introspection_url) || strchr(e->introspection_url, '#'))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is \"%.100s\", expected an http:// or https:// URL without spaces or a fragment",
			e->introspection_url);
	else if (e->endpoint)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"cannot be combined with endpoint; remove one of them");
	else if (!e->external)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"cannot be combined with external: false, which selects SOAP; remove external, or use endpoint");
}

static void check_entry(enum security_type type, const struct security_entry *e, struct findings *f)
{
	const char *secret = "the name of a Secret with username and password";

	if (type == SECURITY_JWT && !e->shared_key) {
		need(e, e->issuer, "issuer", "the issuer of the tokens", f);
		if (!e->jwks_url && !security_entry_uses_discovery(type, e))
			need(e, e->certificate, "certificate",
				"the name of a Secret with the issuer's certificate; or set jwksURL, sharedKey, or an issuer that is a URL for OpenID discovery",
				f);
	} else if (type == SECURITY_OAUTH) {
		if (e->introspection_url)
			check_introspection_url(e, f);
		else
			need(e, e->endpoint, "endpoint",
				"the URL of the key manager; or set introspectionUrl", f);
		need(e, e->credentials, "credentials", secret, f);
	} else if (type == SECURITY_BASIC) {
		need(e, e->credentials, "credentials", secret, f);
	}
}

bool security_is_url(const char *url)
{
	return (str_starts(url, "https://") || str_starts(url, "http://")) &&
	       !strpbrk(url, " \t\r\n\"'<>\\");
}

static void check_urls(const struct security_entry *e, struct findings *f)
{
	if (e->endpoint && !security_is_url(e->endpoint))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "endpoint"),
			"is not a URL, expected http:// or https://");
	if (e->jwks_url && !security_is_url(e->jwks_url))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "jwksURL"),
			"is not a URL, expected http:// or https://");
}

/* An endpoint may be written out as far as what is asked there. */
static void check_external(
	const struct json *object, const struct security_entry *e, struct findings *f)
{
	const char *other = e->external ? SECURITY_SOAP_PATH : "/introspect";

	if (field_given(object, "external") && e->endpoint && str_ends(e->endpoint, other))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "endpoint"),
			"ends in %s, which does not match external: %s; use the base URL of the key manager, "
			"or change external",
			other, e->external ? "true" : "false");
}

/* Claims keep callers out, so they are refused where they would have no effect. */
static void check_claims(
	enum security_type type, const struct security_entry *e, struct findings *f)
{
	const char *why = e->claims ? claims_error(f->arena, e->claims) : NULL;
	const char *prefix = e->scope_prefix;

	if (e->claims && type != SECURITY_JWT)
		why = "needs type JWT; require the claims in spec.operations of the API instead";
	if (why)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "claims"), "%s", why);
	if (prefix && (strlen(prefix) > MAX_SCOPE_PREFIX || !span_is_printable(span_of(prefix)) ||
			      strpbrk(prefix, "\"\\")))
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "scopePrefix"),
			"is \"%.64s\", expected up to %d characters without spaces, quotes and backslashes, such as api://shop/",
			prefix, MAX_SCOPE_PREFIX);
}

static void note_unused(const struct security *s, const struct json *object,
	const struct security_entry *e, struct findings *f)
{
	const enum security_type type = s->type;

	for (size_t i = 0; i < ARRAY_LEN(uses); i++) {
		if (!field_given(object, uses[i].key))
			continue;
		if (!(uses[i].types & 1u << type))
			finding_add(f, FINDING_UNUSED, field_path(f, e->path, uses[i].key),
				"has no effect on type %s", security_type_name(type));
		else if (type == SECURITY_APIKEY && s->consumers.valid)
			finding_add(f, FINDING_UNUSED, field_path(f, e->path, uses[i].key),
				"is ignored, because only the keys of spec.consumers are accepted");
	}
	if (type == SECURITY_JWT && e->certificate && e->jwks_url)
		finding_add(f, FINDING_UNUSED, field_path(f, e->path, "jwksURL"),
			"is ignored, because certificate is set");
}

static void add_entry(struct arena *a, const struct json *object, const char *path,
	struct security *ret, struct findings *f)
{
	struct security_entry *e = arena_alloc(a, sizeof(*e));

	e->path = path;
	e->external = true;
	if (!json_is_object(object)) {
		finding_add(f, FINDING_INVALID_FIELD, path, "is a %s, expected an object",
			json_type_name(object));
		return;
	}
	fields_read(f, path, object, entry_fields, ARRAY_LEN(entry_fields), e);
	vec_add(a, &ret->entries, e);
	/* A key still counts as listed if the type is misspelled. */
	if ((ret->type == SECURITY_JWT || ret->type == SECURITY_UNKNOWN) &&
		field_given(object, "sharedKey"))
		shared_key_decode(json_get(object, "sharedKey"), e, f);
	if (ret->type == SECURITY_UNKNOWN)
		return;
	check_entry(ret->type, e, f);
	check_urls(e, f);
	check_external(object, e, f);
	check_claims(ret->type, e, f);
	note_unused(ret, object, e, f);
}

static void decode_list(struct arena *a, const struct json *spec, const struct json *list,
	struct security *ret, struct findings *f)
{
	size_t i = 0;

	json_foreach (item, list) {
		if (i == MAX_ENTRIES) {
			finding_add(f, FINDING_INVALID_FIELD, "spec.securityConfig",
				"has more than %d entries", MAX_ENTRIES);
			break;
		}
		add_entry(a, item, arena_printf(a, "spec.securityConfig[%zu]", i++), ret, f);
	}
	for (i = 0; i < ARRAY_LEN(uses); i++)
		if (field_given(spec, uses[i].key))
			finding_add(f, FINDING_UNUSED, field_path(f, "spec", uses[i].key),
				"is ignored, because securityConfig is set");
	if (field_given(spec, "claims"))
		finding_add(f, FINDING_INVALID_FIELD, "spec.claims",
			"cannot stand beside securityConfig; move it into the entry of its issuer");
}

/* One key manager per gateway: several entries that say different things cannot all be obeyed. */
static void check_one_key_manager(const struct security *s, struct findings *f)
{
	const struct security_entry *first = s->entries.n ? s->entries.at[0] : NULL;
	const struct security_entry *last = first ? s->entries.at[s->entries.n - 1] : NULL;

	vec_foreach (const struct security_entry *, e, &s->entries)
		if (e->audience && !str_eq(e->audience, last->audience))
			finding_add(f, FINDING_UNUSED, field_path(f, e->path, "audience"),
				"is ignored, because that of the last entry is used; use the same one in all entries");
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (!str_eq(e->endpoint, first->endpoint) || e->external != first->external ||
			!str_eq(e->introspection_url, first->introspection_url) ||
			!str_eq(e->credentials, first->credentials)) {
			finding_add(f, FINDING_INVALID_FIELD, e->path,
				"names a different key manager than %s; use the same one in all entries",
				first->path);
			return;
		}
}

void security_decode(
	struct arena *a, const struct json *object, struct security *ret, struct findings *f)
{
	const struct json *spec = json_get(object, "spec");
	const struct json *list = json_get(spec, "securityConfig");

	*ret = (struct security){ 0 };
	if (!json_is_object(spec)) {
		finding_add(f, FINDING_INVALID_FIELD, "spec", "is missing, expected an object");
		return;
	}
	decode_type(spec, ret, f);
	ret->deny = deny_decode(f, spec, &ret->is_deny_too_large);
	if (ret->type == SECURITY_APIKEY)
		ret->consumers = consumers_decode(f, spec);
	else if (ret->type != SECURITY_UNKNOWN && field_given(spec, "consumers"))
		finding_add(f, FINDING_INVALID_FIELD, "spec.consumers",
			"needs type apiKey; move the consumers into a Security of that type");
	if (field_given(spec, "securityConfig") && !json_is_array(list))
		finding_add(f, FINDING_INVALID_FIELD, "spec.securityConfig",
			"is a %s, expected a list", json_type_name(list));
	if (json_is_array(list) && json_len(list) > 0)
		decode_list(a, spec, list, ret, f);
	else
		add_entry(a, spec, "spec", ret, f);
	if (ret->type == SECURITY_OAUTH)
		check_one_key_manager(ret, f);
}
