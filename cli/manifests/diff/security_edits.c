/* A caller is locked out if no entry of the new Security accepts all that its entry of the old one
 * did. The tables below classify each field. */
#include "cli/manifests/diff/security_edits.h"

#include "api-svc/inputs/inputs.h"
#include "cli/manifests/declared.h"
#include "cli/manifests/versions.h"
#include "compiler/openapi/reader.h"
#include "gateway/core/auth/credentials.h"
#include "lib/api/caller/claims.h"
#include "lib/api/caller/expiry.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "security-svc/compile.h"

struct side {
	const struct cluster *cluster;
	struct ref ref;
	struct security security;
};

struct edit {
	struct reader *r;
	struct arena *a; /* for temporary values */
	struct side old;
	struct side fresh;
	const struct security_entry *was; /* the pair of entries that is being compared */
	const struct security_entry *now;
};

static void lockout_warn(const struct edit *e, const char *code, const char *part, const char *what)
{
	reader_warn(e->r, code,
		(struct place){
			.path = arena_printf(e->r->a, "Security %s, %s", e->old.ref.name, part) },
		"%s", what);
}

/* ---- Secrets ---- */

/* Returns NULL if the files lack the Secret, or if it is encrypted with SOPS. */
static const struct json *secret_data(const struct side *s, const char *name)
{
	const struct json *secret =
		name ? cluster_get(s->cluster, (struct ref){ KIND_SECRET, s->ref.ns, name }) : NULL;

	return json_get(secret, "sops") ? NULL : json_get(secret, "data");
}

/* Compares one entry of two Secrets, or their first entries if `key` is NULL. Only the names are
 * compared if the contents are unknown. */
static bool secret_is_kept(const struct edit *e, const char *was, const char *now, const char *key)
{
	const struct json *old = secret_data(&e->old, was), *fresh = secret_data(&e->fresh, now);

	if (!old || !fresh)
		return str_eq(was, now);
	return key ? str_eq(json_get_str(old, key), json_get_str(fresh, key))
		   : str_eq(json_str(json_first(old)), json_str(json_first(fresh)));
}

static struct vec user_scopes(struct arena *a, const struct side *s, const char *name)
{
	const struct json *secret =
		cluster_get(s->cluster, (struct ref){ KIND_SECRET, s->ref.ns, name });
	char *text = arena_dup(a, span_of(data_entry(a, secret, "scopes", NULL)).at);
	struct vec scopes = { 0 };

	for (char *scope; (scope = strsep(&text, ", \r\n"));)
		if (*scope)
			vec_add(a, &scopes, scope);
	return scopes;
}

static bool texts_are_among(struct vec texts, struct vec others)
{
	vec_foreach (const char *, text, &texts)
		if (!vec_has_str(&others, text))
			return false;
	return true;
}

/* ---- the fields of an entry ---- */

static bool issuer_is_kept(const struct edit *e)
{
	const char *unset = e->old.security.type == SECURITY_APIKEY ? API_KEY_ISSUER : NULL;

	return (e->now->shared_key && !e->now->issuer) ||
	       str_eq(e->was->issuer ? e->was->issuer : unset,
		       e->now->issuer ? e->now->issuer : unset);
}

static bool audience_is_kept(const struct edit *e)
{
	const char *was = e->was->audience, *now = e->now->audience;
	const enum security_type type = e->old.security.type;
	const bool has_default_rule = type == SECURITY_JWT ||
				      (type == SECURITY_OAUTH && !security_entry_uses_soap(e->now));

	if (now)
		return str_eq(now, SECURITY_ANY_AUDIENCE) || str_eq(now, was);
	return !has_default_rule || !security_entry_has_default_audience(e->now) ||
	       security_entry_has_default_audience(e->was) ||
	       str_eq(was, SECURITY_GATEWAY_AUDIENCE);
}

static bool certificate_is_kept(const struct edit *e)
{
	return secret_is_kept(e, e->was->certificate, e->now->certificate, NULL);
}

static bool jwks_url_is_kept(const struct edit *e)
{
	return e->was->certificate || str_eq(e->was->jwks_url, e->now->jwks_url);
}

static bool shared_key_is_kept(const struct edit *e)
{
	const struct shared_key_ref *was = e->was->shared_key, *now = e->now->shared_key;

	if (!was || !now)
		return was == now;
	return str_eq(was->entry, now->entry) && was->is_base64 == now->is_base64 &&
	       secret_is_kept(e, was->secret, now->secret, was->entry);
}

static bool key_manager_is_kept(const struct edit *e)
{
	return str_eq(compile_endpoint(e->a, e->was), compile_endpoint(e->a, e->now));
}

/* The credentials of type Oauth are the gateway's own. */
static bool user_is_kept(const struct edit *e)
{
	const char *was = e->was->credentials, *now = e->now->credentials;

	if (!was || e->old.security.type == SECURITY_OAUTH)
		return true;
	if (!secret_is_kept(e, was, now, "username") || !secret_is_kept(e, was, now, "password"))
		return false;
	return !secret_data(&e->old, was) || !secret_data(&e->fresh, now) ||
	       texts_are_among(user_scopes(e->a, &e->old, was), user_scopes(e->a, &e->fresh, now));
}

/* Returns the values that the old entry accepts for a claim. An empty result stands for any. */
static struct vec accepted_values(const struct edit *e, const char *claim)
{
	struct vec values = claim_values_texts(e->a, json_get(e->was->claims, claim));

	if (values.n == 0 && str_eq(claim, "iss") && e->was->issuer)
		vec_add(e->a, &values, arena_dup(e->a, e->was->issuer));
	return values;
}

static bool claims_are_kept(const struct edit *e)
{
	const struct vec roles = accepted_values(e, "role"), types = accepted_values(e, "typ");

	if (security_entry_owner_error(e->a, e->now) && !security_entry_owner_error(e->a, e->was))
		return false;
	/* ID tokens are accepted only while their type is listed. */
	if (vec_has_str(&types, "ID") && !json_get(e->now->claims, "typ"))
		return false;
	json_foreach (claim, e->now->claims) {
		const struct vec values = accepted_values(e, json_key(claim));

		if (values.n == 0 || !texts_are_among(values, claim_values_texts(e->a, claim)))
			return false;
	}
	/* A shared key accepts this role only if it is listed. */
	return !e->now->shared_key || !vec_has_str(&roles, "anon") ||
	       json_get(e->now->claims, "role");
}

static bool subscription_is_kept(const struct edit *e)
{
	return e->was->validate_subscription || !e->now->validate_subscription;
}

static bool allowed_apis_are_kept(const struct edit *e)
{
	return e->was->validate_allowed_apis || !e->now->validate_allowed_apis;
}

static bool binding_is_kept(const struct edit *e)
{
	return !e->was->proxy_verifies_binding || e->now->proxy_verifies_binding;
}

/* The fields that identify an entry come first, so that a message names the edited field. */
static const struct entry_rule {
	const char *fields[3];
	bool (*is_kept)(const struct edit *e); /* NULL if no edit locks a caller out */
	const char *consequence;
} entry_rules[] = {
	{ { "issuer" }, issuer_is_kept, "the credentials of this issuer get 401" },
	{ { "endpoint", "introspectionUrl", "external" }, key_manager_is_kept,
		"the tokens of this key manager are refused" },
	{ { "credentials" }, user_is_kept, "this user loses a password or a scope" },
	{ { "sharedKey.secret", "sharedKey.entry", "sharedKey.base64" }, shared_key_is_kept,
		"the tokens of this key get 401" },
	{ { "certificate" }, certificate_is_kept, "the tokens that rely on it are refused" },
	{ { "jwksURL" }, jwks_url_is_kept,
		"the tokens of keys that only this URL publishes get 401" },
	{ { "audience" }, audience_is_kept, "credentials for the former audiences get 401" },
	{ { "claims" }, claims_are_kept, "tokens without the required values get 401" },
	{ { "validateSubscription" }, subscription_is_kept,
		"tokens without a subscription get 403" },
	{ { "validateAllowedAPIs" }, allowed_apis_are_kept, "keys of other APIs get 401" },
	{ { "proxyVerifiesBinding" }, binding_is_kept, "bound tokens need their proof" },
	{ .fields = { "alias", "scopePrefix" } },
};

/* Returns the index of the first rule that the pair of entries breaks, or the table's length. */
static size_t broken_rule_find(const struct edit *e)
{
	size_t i = 0;

	while (i < ARRAY_LEN(entry_rules) && (!entry_rules[i].is_kept || entry_rules[i].is_kept(e)))
		i++;
	return i;
}

static void entries_compare(struct edit *e)
{
	vec_foreach (const struct security_entry *, was, &e->old.security.entries) {
		size_t closest = 0;

		e->was = was;
		vec_foreach (const struct security_entry *, now, &e->fresh.security.entries) {
			e->now = now;
			const size_t broken = broken_rule_find(e);

			closest = broken > closest ? broken : closest;
		}
		if (closest < ARRAY_LEN(entry_rules))
			lockout_warn(e, "CallerLockedOut",
				arena_printf(
					e->a, "%s.%s", was->path, entry_rules[closest].fields[0]),
				arena_printf(e->a,
					"has changed, so %s; keep the old entry in securityConfig until its callers have moved",
					entry_rules[closest].consequence));
	}
}

/* ---- consumers ---- */

/* Returns whether `fresh` still has each element of a list, or each member of an object. */
static bool parts_are_kept(const struct json *old, const struct json *fresh)
{
	json_foreach (part, old) {
		if (str_eq(json_key(part), EXPIRY_CLAIM))
			continue;
		if (json_is_object(old) ? !json_equal(part, json_get(fresh, json_key(part)))
					: !json_has_str(fresh, json_str(part)))
			return false;
	}
	return true;
}

static const struct {
	const char *field;
	const char *loss;
} consumer_rules[] = {
	{ "keySha256",
		"has lost a key, which gets 401; list both hashes until the consumer has moved" },
	{ "scopes",
		"has lost a scope, so it gets 403 where that is required; check that it makes no such calls" },
	{ "claims",
		"has lost a claim's value, so it gets 403 where that is required; check that it makes no such calls" },
};

static void consumers_compare(const struct edit *e)
{
	struct map kept = { 0 };

	json_foreach (consumer, e->fresh.security.consumers.valid)
		map_set(e->a, &kept, span_of(json_get_str(consumer, "name")),
			(void *)(uintptr_t)consumer);
	json_foreach (was, e->old.security.consumers.valid) {
		const char *name = json_get_str(was, "name");
		const char *part = arena_printf(e->a, "consumer %s", name);
		const struct json *now = map_get(&kept, span_of(name));

		if (!now)
			lockout_warn(e, "ConsumerRemoved", part,
				"was removed, so its keys get 401; check that it no longer calls");
		else if (expiry_of(now) < expiry_of(was))
			lockout_warn(e, "CallerLockedOut", part,
				arena_printf(e->a,
					"expires earlier, so its keys get 401 from %s; check that this is intended",
					clock_rfc3339(e->a, expiry_of(now) * 1000)));
		for (size_t i = 0; now && i < ARRAY_LEN(consumer_rules); i++)
			if (!parts_are_kept(json_get(was, consumer_rules[i].field),
				    json_get(now, consumer_rules[i].field)))
				lockout_warn(e, "CallerLockedOut", part, consumer_rules[i].loss);
	}
}

/* ---- the whole Security ---- */

static struct side side_read(const struct version *v, const char *name)
{
	const struct json *object = declared_security(v->cluster, v->resolved->ns, name);
	struct side s = { .cluster = v->cluster, .ref = ref_of(object) };

	if (object)
		s.security = *cluster_decode_security(v->cluster, object);
	return s;
}

void security_edits_warn(
	struct reader *r, const struct version *old, const struct version *fresh, const char *name)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct edit e = { r, a, side_read(old, name), .fresh = side_read(fresh, name) };

	if (!e.old.ref.name || !e.fresh.ref.name)
		return;
	if (e.old.security.type != e.fresh.security.type)
		lockout_warn(&e, "CallerLockedOut", "spec.type",
			"has changed, so the former credentials are refused; add a second Security instead");
	else if (e.old.security.consumers.valid)
		consumers_compare(&e);
	else if (e.fresh.security.consumers.valid)
		lockout_warn(&e, "CallerLockedOut", "spec.consumers",
			"is new, so the keys of the portal and of gateways get 401; add a second Security instead");
	else
		entries_compare(&e);
}

bool security_edits_know_field(const char *field)
{
	static const char consumer[] = "consumers[].";
	/* These are compared without a table, except for a plan, which locks nobody out, and the
	 * deny list, whose only purpose is to do so. */
	static const char *const others[] = { "type", "deny[].claim", "deny[].values",
		"consumers[].name", "consumers[].plan", "consumers[].expires" };

	for (size_t i = 0; i < ARRAY_LEN(entry_rules); i++)
		for (size_t k = 0; k < ARRAY_LEN(entry_rules[i].fields); k++)
			if (str_eq(entry_rules[i].fields[k], field))
				return true;
	for (size_t i = 0; str_starts(field, consumer) && i < ARRAY_LEN(consumer_rules); i++)
		if (str_eq(consumer_rules[i].field, field + strlen(consumer)))
			return true;
	return str_is_among(field, others, ARRAY_LEN(others));
}
