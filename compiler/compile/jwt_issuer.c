#include "compiler/compile/jwt_issuer.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/setting/claims.h"
#include "gateway/core/auth/jwt/discovery.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/signature.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/x509/cert.h"
#include "lib/x509/chain.h"

static bool bad_key(struct reader *r, const char *security, size_t issuer, const char *why)
{
	struct place p = { .path = arena_printf(r->a, "%s.issuers[%zu].keys", security, issuer) };

	return reader_refuse(r, "InvalidKey", p, "%s", why);
}

static bool read_key(struct reader *r, const char *security, size_t issuer,
	const struct toolkit_key *from, struct contract_key *to)
{
	struct cert cert;
	struct err err;

	if (!cert_read(r->a, from->bytes, from->n, &cert, &err))
		return bad_key(r, security, issuer, err.msg);
	if (!signature_key_pem(r->a, cert.public_key_pem, &err))
		return bad_key(r, security, issuer, err.msg);
	*to = (struct contract_key){ .id = cert.key_id, .pem = cert.public_key_pem };
	to->not_before = cert.not_after ? cert.not_before : from->not_before;
	to->not_after = cert.not_after ? cert.not_after : from->not_after;
	return true;
}

static int by_key(const void *x, const void *y)
{
	const struct contract_key *a = x;
	const struct contract_key *b = y;
	int order = strcmp(a->id, b->id);

	if (order)
		return order;
	order = (a->not_before > b->not_before) - (a->not_before < b->not_before);
	return order ? order : (a->not_after > b->not_after) - (a->not_after < b->not_after);
}

static void put_jwks_ca(struct reader *r, const struct toolkit_security *security, size_t number,
	struct contract_issuer *to)
{
	const char *pem = security->issuers[number].jwks_ca;
	struct err err;

	if (str_empty(pem))
		return;
	to->jwks_ca = chain_pem(r->a, pem, strlen(pem), &err);
	if (!to->jwks_ca)
		reader_refuse(r, "InvalidCertificate",
			(struct place){ .path = arena_printf(r->a, "%s.issuers[%zu].jwksCa",
						security->name, number) },
			"%s", err.msg);
}

static void put_jwks(struct reader *r, const struct toolkit_security *security, size_t number,
	struct contract_issuer *to)
{
	const char *url = security->issuers[number].jwks_url;
	struct contract_target ignored;
	const char *path;
	struct err err;

	if (str_empty(url))
		return;
	put_jwks_ca(r, security, number, to);
	if (jwks_url_parse(r->a, url, &ignored, &path, &err))
		to->jwks_url = url;
	else
		reader_refuse(r, "InvalidKey",
			(struct place){ .path = arena_printf(
						r->a, "Security %s, jwksURL", security->name) },
			"%s", err.msg);
}

static void put_discovery(struct reader *r, const struct toolkit_security *security, size_t number,
	struct contract_issuer *to)
{
	struct err err;

	put_jwks_ca(r, security, number, to);
	to->uses_discovery = true;
	to->jwks_url = discovery_url(r->a, span_of(to->issuer).at, &err);
	if (!to->jwks_url)
		bad_key(r, security->name, number,
			arena_printf(r->a,
				"no key to verify tokens with; set certificate or jwksURL, or an issuer for OpenID discovery: %s",
				err.msg));
}

void jwt_issuer_put(struct reader *r, const struct toolkit_security *security, size_t number,
	struct contract_issuer *to)
{
	const struct toolkit_issuer *from = &security->issuers[number];
	size_t n = 0;

	to->security = security->name;
	to->shared_key = from->shared_key;
	to->ignores_iss = from->shared_key && str_empty(from->issuer);
	to->issuer = to->ignores_iss ? security->name : from->issuer;
	to->audience = str_empty(from->audience) ? NULL : from->audience;
	to->validate_subscription = from->validate_subscription;
	to->proxy_verifies_binding = from->proxy_verifies_binding;
	to->claims = claim_rules_read(
		r, (struct place){ .path = arena_printf(
					   r->a, "%s.issuers[%zu].claims", security->name, number),
			   .at = from->claims });
	if (issuer_lacks_owner(to))
		reader_warn(r, "GuardCannotBeMet", (struct place){ .path = security->name }, "%s",
			public_issuer_explain(r->a, public_issuer_find(to->issuer, to->audience)));
	to->scope_prefix = str_empty(from->scope_prefix) ? NULL : from->scope_prefix;
	to->needs_deny_list = security->has_deny;
	to->keys = arena_alloc(r->a, (from->n_keys + 1) * sizeof(*to->keys));
	if (str_empty(to->issuer))
		bad_key(r, security->name, number, "the issuer's name is missing");
	put_jwks(r, security, number, to);
	if (toolkit_issuer_uses_discovery(from))
		put_discovery(r, security, number, to);
	else if (from->n_keys > CONTRACT_MAX_KEYS)
		bad_key(r, security->name, number, "too many keys, the limit is 20");
	else
		for (size_t i = 0; i < from->n_keys; i++)
			to->n_keys += read_key(
				r, security->name, number, &from->keys[i], &to->keys[to->n_keys]);
	if (to->n_keys > 1)
		qsort(to->keys, to->n_keys, sizeof(*to->keys), by_key);
	for (size_t i = 0; i < to->n_keys; i++)
		if (n == 0 || by_key(&to->keys[n - 1], &to->keys[i]) != 0)
			to->keys[n++] = to->keys[i];
	to->n_keys = n;
}
