#include "security-svc/compile.h"

#include "lib/api/caller/expiry.h"
#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"
#include "security-svc/announcement.h"
#include "security-svc/operator.h"
#include "security-svc/shared_key.h"

enum {
	MAX_PROBLEMS = 2048, /* characters */
};

struct compiler {
	struct arena *arena;
	const struct world *world;
	struct compiled *out;
	struct findings *findings;
	struct str problems;
};

static void add_problem(struct compiler *c, const char *reason, const char *text)
{
	if (!c->out->reason)
		c->out->reason = reason;
	str_addf(&c->problems, "%s%s", c->problems.len > 0 ? "; " : "", text);
}

static void problem(struct compiler *c, const char *reason, const char *secret, const char *what)
{
	add_problem(c, reason,
		arena_printf(c->arena, "Secret \"%s\" in namespace \"%s\" %s", secret,
			c->world->root_ref.ns, what));
}

static const struct json *secret_json(struct compiler *c, const char *name)
{
	const struct json *secret = world_get(c->world, KIND_SECRET, c->world->root_ref.ns, name);

	if (!secret)
		problem(c, REASON_SECRET_NOT_FOUND, name, "not found");
	return secret;
}

/* ---- keys ---- */

static bool read_cert(struct compiler *c, const char *name, struct cert *ret)
{
	const struct json *secret = secret_json(c, name);
	struct err err = { .code = ERR_NONE };
	const char *key;
	const char *bytes;
	size_t count;
	size_t n;

	if (!secret)
		return false;
	if (!data_only_entry(c->arena, secret, &key, &bytes, &n, &count)) {
		problem(c, REASON_INVALID_SECRET, name,
			count == 1
				? "has an entry that is not base64"
				: arena_printf(c->arena,
					  "has %zu entries, expected exactly one, the certificate",
					  count));
		return false;
	}
	if (cert_read(c->arena, bytes, n, ret, &err))
		return true;
	problem(c, REASON_INVALID_SECRET, name,
		arena_printf(c->arena, "entry \"%s\": %s", key, err.msg));
	return false;
}

static bool has_key(const struct vec *keys, const char *id)
{
	vec_foreach (const struct security_key *, k, keys)
		if (str_eq(k->id, id))
			return true;
	return false;
}

static void add_key(
	struct compiler *c, const struct security_entry *from, struct security_policy_entry *e)
{
	const char *secret = from->certificate;
	struct compiled_cert *dates = arena_alloc(c->arena, sizeof(*dates));
	struct security_key *k = arena_alloc(c->arena, sizeof(*k));
	struct cert cert;

	if (!read_cert(c, secret, &cert))
		return;
	if (cert.has_other_keys)
		finding_add(c->findings, FINDING_UNUSED,
			field_path(c->findings, from->path, "certificate"),
			"only the first certificate in Secret \"%s\" is used; give each of the others its own Secret and entry of securityConfig",
			secret);
	c->out->has_certificates = true;
	*k = (struct security_key){ cert.key_id, cert.public_key_pem, cert.not_before,
		cert.not_after, c->out->policy.type == SECURITY_JWT ? secret : NULL };
	if (!has_key(&e->keys, k->id))
		vec_add(c->arena, &e->keys, k);
	if (c->out->policy.type == SECURITY_JWT && str_eq(k->id, SECURITY_SAMPLE_KEY))
		vec_add(c->arena, &c->out->compromised, (void *)(uintptr_t)from);
	*dates = (struct compiled_cert){ secret, cert.not_before, cert.not_after };
	if (cert.not_before != 0 || cert.not_after != 0)
		vec_add(c->arena, &c->out->certs, dates);
}

const char *compile_key_id(const struct world *w, const char *secret)
{
	struct compiled out = { 0 };
	struct compiler c = { .arena = w->arena, .world = w, .out = &out };
	struct cert cert;

	str_init(&c.problems, w->arena, MAX_PROBLEMS);
	return read_cert(&c, secret, &cert) ? cert.key_id : NULL;
}

/* Other Securities trust what their owners name. An unreadable certificate is a problem, which
 * keeps the whole policy from being written. */
static bool entry_is_ignored(struct compiler *c, const struct security_entry *e)
{
	struct cert cert;

	if (c->out->policy.type != SECURITY_JWT || !e->certificate ||
		!operator_ignores_sample(c->world))
		return false;
	if (!read_cert(c, e->certificate, &cert))
		return true;
	if (!str_eq(cert.key_id, SECURITY_SAMPLE_KEY))
		return false;
	c->out->ignored = e->certificate;
	return true;
}

/* ---- credentials ---- */

/* NULL when the entry is no text that a request could carry. */
static const char *read_text(
	struct compiler *c, const struct json *secret, const char *name, const char *key)
{
	size_t n;
	const char *text = data_entry(c->arena, secret, key, &n);

	if (!text || n == 0) {
		problem(c, REASON_INVALID_SECRET, name,
			arena_printf(c->arena, "has no entry \"%s\"", key));
		return NULL;
	}
	/* `echo` instead of `printf` when the Secret was made: nobody means the line's end. */
	while (n > 0 && strchr("\r\n", text[n - 1]))
		n--;
	text = arena_dupn(c->arena, text, n);
	for (size_t i = 0; i < n; i++)
		if ((unsigned char)text[i] < ' ' || (unsigned char)text[i] > '~') {
			problem(c, REASON_INVALID_SECRET, name,
				arena_printf(c->arena,
					"entry \"%s\" contains characters that are not printable ASCII; for a password, store its hash instead",
					key));
			return NULL;
		}
	return text;
}

static const char *read_password(struct compiler *c, const struct json *secret, const char *name)
{
	const char *text = read_text(c, secret, name, "password");
	const char *hash = text ? security_password(c->arena, text) : NULL;

	if (text && !hash)
		problem(c, REASON_INVALID_SECRET, name,
			"entry \"password\" is not a valid hash: write @sha256:{hex}, with the "
			"64 hexadecimal digits in braces");
	return hash;
}

static void add_credentials(struct compiler *c, const char *name, struct security_policy_entry *e)
{
	const struct json *secret = secret_json(c, name);
	bool is_user = c->out->policy.type != SECURITY_OAUTH;

	if (!secret)
		return;
	c->out->credentials = secret;
	e->username = read_text(c, secret, name, "username");
	e->password =
		is_user ? read_password(c, secret, name) : read_text(c, secret, name, "password");
	if (is_user && json_get(json_get(secret, "data"), "scopes"))
		e->scopes = read_text(c, secret, name, "scopes");
	if (e->username && strchr(e->username, ':'))
		problem(c, REASON_INVALID_SECRET, name,
			"entry \"username\" has a \":\", which basic authentication does not allow");
}

bool compile_user(const struct world *w, const char *secret, struct security_policy_entry *ret)
{
	struct compiled out = { .policy.type = SECURITY_BASIC };
	struct compiler c = { .arena = w->arena, .world = w, .out = &out };

	str_init(&c.problems, w->arena, MAX_PROBLEMS);
	add_credentials(&c, secret, ret);
	return !out.reason;
}

static void add_shared_key(
	struct compiler *c, const struct security_entry *from, struct security_policy_entry *e)
{
	const struct shared_key_ref *ref = from->shared_key;
	const struct json *secret = secret_json(c, ref->secret);
	struct span stored, key;
	const char *why;

	e->shared_key = shared_key_name(c->arena, ref);
	if (!secret)
		return;
	c->out->credentials = secret;
	stored.at = data_entry(c->arena, secret, ref->entry, &stored.n);
	why = stored.at ? shared_key_convert(from, stored, c->findings, &key)
			: arena_printf(c->arena, "has no entry \"%s\"", ref->entry);
	if (why)
		problem(c, REASON_INVALID_SECRET, ref->secret, why);
	else
		e->key = base64_encode(c->arena, key.at, key.n);
}

/* ---- API keys ---- */

const char *compile_signing_key(const struct world *w)
{
	const struct json *secret = world_get(w, KIND_SECRET, w->system_ns, SECURITY_KEYS_SECRET);
	const char *what = arena_printf(w->arena, "%s/%s", w->root_ref.ns, w->root_ref.name);
	unsigned char sum[SHA256_BYTES];
	size_t n = 0;
	const char *key = data_entry(w->arena, secret, "key", &n);

	if (!key || n < SHA256_BYTES)
		return NULL;
	hmac_sha256(key, n, what, strlen(what), sum);
	return hex(w->arena, sum, sizeof(sum));
}

static void add_signing_key(struct compiler *c, struct security_policy_entry *e)
{
	const struct world *w = c->world;

	e->key = compile_signing_key(w);
	if (e->key)
		return;
	if (world_get(w, KIND_SECRET, w->system_ns, SECURITY_KEYS_SECRET))
		add_problem(c, REASON_INVALID_SECRET,
			arena_printf(c->arena,
				"Secret \"" SECURITY_KEYS_SECRET "\" in namespace \"%s\" "
				"has no entry \"key\" of 32 bytes or more",
				w->system_ns));
	else
		add_problem(c, REASON_SECRET_NOT_FOUND, operator_secret_missing(c->arena, w));
}

/* ---- entries ---- */

static const struct json *entry_claims(const struct security_entry *e)
{
	return json_len(e->claims) > 0 ? e->claims : NULL;
}

static bool same_issuer(const struct security_policy_entry *x, const struct security_entry *y)
{
	return !x->shared_key && !y->shared_key && str_eq(x->issuer, y->issuer) &&
	       str_eq(x->audience, y->audience) &&
	       (x->claims ? json_equal(x->claims, y->claims) : !entry_claims(y)) &&
	       str_eq(x->scope_prefix, y->scope_prefix) &&
	       x->validate_subscription == y->validate_subscription &&
	       x->proxy_verifies_binding == y->proxy_verifies_binding &&
	       x->uses_discovery == security_entry_uses_discovery(SECURITY_JWT, y) &&
	       (!x->jwks_url || !y->jwks_url || str_eq(x->jwks_url, y->jwks_url));
}

/* Several entries of one issuer are one issuer with several keys: that is how keys are rotated.
 * Each shared key keeps its own entry. */
static struct security_policy_entry *entry_for(
	struct compiler *c, const struct security *s, const struct security_entry *e)
{
	struct security_policy *policy = &c->out->policy;
	struct security_policy_entry *made = arena_alloc(c->arena, sizeof(*made));

	if (s->type == SECURITY_JWT)
		vec_foreach (struct security_policy_entry *, have, &policy->entries)
			if (same_issuer(have, e))
				return have;
	if (s->type == SECURITY_OAUTH && policy->entries.n > 0)
		return policy->entries.at[0];
	vec_add(c->arena, &policy->entries, made);
	return made;
}

const char *compile_endpoint(struct arena *a, const struct security_entry *e)
{
	size_t n = e->endpoint ? strlen(e->endpoint) : 0;

	if (e->introspection_url)
		return e->introspection_url;
	if (n == 0 || e->external || str_ends(e->endpoint, SECURITY_SOAP_PATH))
		return e->endpoint;
	while (n > 0 && e->endpoint[n - 1] == '/')
		n--;
	return arena_printf(a, "%.*s" SECURITY_SOAP_PATH, (int)n, e->endpoint);
}

static void add_entry(struct compiler *c, const struct security *s, const struct security_entry *e)
{
	struct security_policy_entry *to = entry_for(c, s, e);

	if (s->type == SECURITY_JWT || s->type == SECURITY_APIKEY)
		to->issuer = e->issuer;
	if (s->type != SECURITY_BASIC)
		to->audience = e->audience;
	if (s->type == SECURITY_JWT || s->type == SECURITY_OAUTH)
		to->proxy_verifies_binding = e->proxy_verifies_binding;
	if (s->type == SECURITY_JWT) {
		to->validate_subscription = e->validate_subscription;
		to->claims = entry_claims(e);
		to->scope_prefix = e->scope_prefix;
		to->uses_discovery = security_entry_uses_discovery(s->type, e);
		if (!e->certificate)
			to->jwks_url = to->uses_discovery ? e->issuer : e->jwks_url;
	}
	if (s->type == SECURITY_APIKEY) {
		add_signing_key(c, to);
		to->validate_allowed_apis = e->validate_allowed_apis;
	}
	if (s->type == SECURITY_OAUTH) {
		to->has_exact_endpoint = e->introspection_url != NULL;
		to->endpoint = compile_endpoint(c->arena, e);
	}
	if (e->certificate && (s->type == SECURITY_JWT || s->type == SECURITY_OAUTH))
		add_key(c, e, to);
	if (e->shared_key)
		add_shared_key(c, e, to);
	if (e->credentials && s->type != SECURITY_JWT)
		add_credentials(c, e->credentials, to);
}

/* ---- the API portal ---- */

static void find_portal(struct compiler *c)
{
	struct portal_trust *portal = arena_alloc(c->arena, sizeof(*portal));
	const struct world *w = c->world;
	struct err err;

	if (!announcement_exists(w))
		return;
	if (announcement_read(c->arena, w, portal, &err))
		c->out->portal = portal;
	else
		add_problem(c, REASON_INVALID_CONFIGURATION,
			arena_printf(c->arena,
				"ConfigMap \"" PORTAL_CONFIG_MAP
				"\" in namespace \"%s\": %s; the portal "
				"corrects it within a minute, or delete it if the portal is gone",
				w->system_ns, err.msg));
}

/* Users may name the portal themselves. Without its authority gateways could not fetch its keys. */
static bool is_portal(const struct portal_trust *portal, const struct security_entry *e)
{
	return portal && !e->certificate && str_eq(e->jwks_url, portal->jwks_url);
}

static void add_portal(
	struct compiler *c, const struct security *s, const struct portal_trust *portal)
{
	struct security_policy_entry *e = arena_alloc(c->arena, sizeof(*e));

	*e = (struct security_policy_entry){ .issuer = portal->issuer,
		.audience = portal->audience,
		.jwks_url = portal->jwks_url,
		.jwks_ca = portal->ca,
		.validate_subscription = true };
	vec_foreach (const struct security_entry *, named, &s->entries)
		if (is_portal(portal, named) && entry_claims(named))
			e->claims = named->claims;
	vec_add(c->arena, &c->out->policy.entries, e);
}

void compile(struct arena *a, const struct world *w, const struct security *s, struct findings *f,
	struct compiled *ret)
{
	struct compiler c = { .arena = a, .world = w, .out = ret, .findings = f };

	*ret = (struct compiled){ .policy = { .type = s->type,
					  .deny = s->deny,
					  .consumers =
						  expiry_apply(a, s->consumers.valid, w->now_s) } };
	if (s->consumers.valid)
		return;
	str_init(&c.problems, a, MAX_PROBLEMS);
	if (s->type == SECURITY_JWT)
		find_portal(&c);
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (!is_portal(ret->portal, e) && !entry_is_ignored(&c, e))
			add_entry(&c, s, e);
	if (ret->portal)
		add_portal(&c, s, ret->portal);
	if (ret->reason)
		ret->problem = c.problems.ptr;
}
