#include "api-svc/status/expiry.h"

#include "api-svc/expose/ingress.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/members.h"
#include "lib/plan/memo.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"
#include "lib/x509/chain.h"
#include "lib/x509/pair.h"

enum {
	DAY_S = 24 * 60 * 60,
};

/* A certificate's dates, and the kind and name of the object that contains it. */
struct expiry {
	struct validity dates;
	const char *kind;
	const char *name;
	/* It has expired, but is not the first of its bundle. Bundles often have unused CAs. */
	bool is_tolerated;
};

/* A tolerated expiry comes after all others that are reported, so that it hides none. */
static int64_t expiry_rank(const struct inputs *in, struct expiry e)
{
	return e.is_tolerated ? in->world->now_s + VALIDITY_MAX_WARNING_S
			      : validity_rank(e.dates, in->world->now_s);
}

static void keep_earlier(const struct inputs *in, struct expiry *first, struct expiry other)
{
	if (expiry_rank(in, other) < expiry_rank(in, *first))
		*first = other;
}

/* `dates` is the result of chain_dates. */
static struct expiry chain_expiry(const struct inputs *in, struct vec dates, const char *secret)
{
	const int64_t now_s = in->world->now_s;
	const struct validity urgent = validity_find_most_urgent(&dates, now_s);
	const struct validity *first = dates.n > 0 ? dates.at[0] : NULL;

	return (struct expiry){ urgent, "Secret", secret,
		.is_tolerated = first && urgent.not_after <= now_s && first->not_after > now_s };
}

static struct expiry bundle_expiry(const struct inputs *in, struct span bundle, const char *secret)
{
	return chain_expiry(in, chain_dates(in->arena, bundle.at, bundle.n), secret);
}

/* Returns the dates of a TLS Secret's chain as a JSON array of pairs. */
static const char *tls_dates_decode(
	struct arena *a, const struct json *secret, const char *argument UNUSED)
{
	const struct span pem = span_of(data_entry(a, secret, "tls.crt", NULL));
	const struct vec dates = chain_dates(a, pem.at, pem.n);
	struct json *pairs = json_array(a);

	vec_foreach (const struct validity *, v, &dates)
		json_add(pairs, json_format(a, "{'from':%l,'to':%l}", v->not_before, v->not_after));
	return json_text(a, pairs);
}

/* Works like chain_dates for a TLS Secret, which may be NULL. */
static struct vec tls_dates(const struct inputs *in, const struct json *secret)
{
	struct arena *a = in->arena;
	const char *text = memo_call(in->world->memo, a, tls_dates_decode, secret, NULL);
	struct vec dates = { 0 };
	struct err ignored;

	json_foreach (pair, json_parse(a, text, strlen(text), &ignored)) {
		struct validity *v = arena_alloc(a, sizeof(*v));

		*v = (struct validity){ json_get_int(pair, "from", 0),
			json_get_int(pair, "to", 0) };
		vec_add(a, &dates, v);
	}
	return dates;
}

/* Returns the Ingress's TLS Secret, or NULL if there is no Ingress, the Secret is missing, or
 * spec.tlsSecretName is set. */
static const struct json *ingress_secret(const struct inputs *in)
{
	const char *name = in->conf.ingress.tls_secret;

	return name && !in->api.tls_secret && ingress_is_wanted(in)
		       ? world_get(in->world, KIND_SECRET, in->ns, name)
		       : NULL;
}

static const struct json *listener_secret(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->ns, in->api.tls_secret);
}

static struct expiry first_expiry(const struct inputs *in)
{
	struct expiry first =
		chain_expiry(in, tls_dates(in, listener_secret(in)), in->api.tls_secret);

	keep_earlier(in, &first,
		chain_expiry(in, tls_dates(in, ingress_secret(in)), in->conf.ingress.tls_secret));
	for (const struct toolkit_security *s = in->securities;
		s < in->securities + in->n_securities; s++)
		for (size_t i = 0; i < s->n_issuers; i++)
			for (size_t k = 0; k < s->issuers[i].n_keys; k++)
				keep_earlier(in, &first,
					(struct expiry){ { s->issuers[i].keys[k].not_before,
								 s->issuers[i].keys[k].not_after },
						"Security", s->name, false });
	for (size_t i = 0; i < in->n_certificates; i++) {
		const struct toolkit_certificate *c = &in->certificates[i];

		keep_earlier(
			in, &first, bundle_expiry(in, (struct span){ c->bytes, c->n }, c->name));
	}
	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		keep_earlier(in, &first, chain_expiry(in, tls_dates(in, c->object), c->secret));
	vec_foreach (const char *, pem, &in->client_authorities)
		keep_earlier(in, &first, bundle_expiry(in, span_of(pem), CLIENT_TRUST_SECRET));
	return first;
}

/* Returns notBefore of the first certificate, or 0 if it cannot be read. */
static int64_t certificate_start_s(struct arena *a, const char *pem)
{
	struct err ignored;
	struct cert parsed;

	return cert_read(a, pem, strlen(pem), &parsed, &ignored) ? parsed.not_before : 0;
}

/* Returns the earliest time at which one of the issuer's keys is valid, because a rotation may add
 * the next key early. Returns 0 if the issuer has no keys here, or can fetch others from a JWKS
 * URL. */
static int64_t issuer_start_s(const struct toolkit_issuer *issuer)
{
	int64_t start_s = issuer->n_keys > 0 && !issuer->jwks_url ? INT64_MAX : 0;

	for (size_t k = 0; k < issuer->n_keys; k++)
		if (issuer->keys[k].not_before < start_s)
			start_s = issuer->keys[k].not_before;
	return start_s;
}

/* Returns the earliest notBefore of all client CAs. One entry of the Secret may contain several
 * certificates. */
static int64_t authorities_start_s(const struct inputs *in)
{
	int64_t start_s = in->client_authorities.n > 0 ? INT64_MAX : 0;

	vec_foreach (const char *, pem, &in->client_authorities)
		for (const char *at = pem; (at = strstr(at, "-----BEGIN CERTIFICATE-----")); at++) {
			const int64_t own_s = certificate_start_s(in->arena, at);

			start_s = own_s < start_s ? own_s : start_s;
		}
	return start_s;
}

/* Fails until start_s, when the first certificate of `owner` becomes valid. `effect` describes what
 * happens to callers until then. */
static struct check not_before_check(
	const struct inputs *in, int64_t start_s, const char *owner, const char *effect)
{
	if (start_s <= in->world->now_s)
		return CHECK_NONE;
	return check_again(
		check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_CERT_NOT_YET_VALID,
			PATIENCE_LATE,
			"no certificate of %s is valid before %s, so %s; wait, or replace the certificate in its Secret",
			owner, clock_rfc3339(in->arena, start_s * 1000), effect),
		start_s - in->world->now_s);
}

/* Checks a certificate that clients see. The Secret may be NULL. */
static struct check listener_not_before_check(const struct inputs *in, const struct json *secret)
{
	const struct vec dates = tls_dates(in, secret);

	if (dates.n == 0)
		return CHECK_NONE;
	return not_before_check(in, ((const struct validity *)dates.at[0])->not_before,
		arena_printf(in->arena, "Secret \"%s\"", ref_of(secret).name),
		"clients refuse the gateway");
}

static struct check all_not_before_check(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct check c = not_before_check(in, authorities_start_s(in),
		"Secret \"" CLIENT_TRUST_SECRET "\"", "no client certificate is trusted");

	c = check_worse(c, listener_not_before_check(in, listener_secret(in)));
	vec_foreach (const struct host_certificate *, host, &in->host_certificates)
		c = check_worse(c, listener_not_before_check(in, host->object));
	for (const struct toolkit_security *s = in->securities;
		s < in->securities + in->n_securities; s++)
		for (size_t i = 0; i < s->n_issuers; i++)
			if (s->issuers[i].n_keys > 0)
				c = check_worse(c,
					not_before_check(in, issuer_start_s(&s->issuers[i]),
						arena_printf(a, "issuer %.200s in Security \"%s\"",
							s->issuers[i].issuer, s->name),
						"its tokens get 401"));
	return c;
}

/* Checks the most urgent certificate. The message changes once a day, which emits an Event.
 * The warning never stalls the API, so it cannot hide a failure that affects callers. */
static struct check first_expiry_check(const struct inputs *in)
{
	struct arena *a = in->arena;
	const struct expiry e = first_expiry(in);
	const int64_t left_s = e.dates.not_after - in->world->now_s;
	const int64_t quiet_s = validity_warning_s(e.dates) - in->world->now_s;
	const int64_t days = (left_s + DAY_S - 1) / DAY_S;

	/* Check again when the warning is due. If nothing expires, the delay is negative and is
	 * ignored. */
	if (e.dates.not_after == 0 || quiet_s > 0)
		return check_again(CHECK_NONE, quiet_s);
	if (e.is_tolerated)
		return check_again(
			check_failed(a, COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON,
				PATIENCE_ENDLESS,
				"a further certificate in the bundle of %s \"%s\" expired at %s; remove or replace it",
				e.kind, e.name, clock_rfc3339(a, e.dates.not_after * 1000)),
			DAY_S);
	if (left_s <= 0)
		return check_failed(a, COND_CERTIFICATES_VALID, REASON_CERT_EXPIRED, PATIENCE_NONE,
			"a certificate of %s \"%s\" expired at %s; replace it in its Secret",
			e.kind, e.name, clock_rfc3339(a, e.dates.not_after * 1000));
	/* Check again when the number of days in the message drops by one. */
	return check_again(
		check_failed(a, COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON, PATIENCE_ENDLESS,
			"a certificate of %s \"%s\" expires within %lld day%s, at %s; replace it in its Secret",
			e.kind, e.name, (long long)days, days == 1 ? "" : "s",
			clock_rfc3339(a, e.dates.not_after * 1000)),
		left_s - (days - 1) * DAY_S);
}

static struct check ingress_pair_check(const struct inputs *in)
{
	const struct json *secret = ingress_secret(in);
	const char *certificate = data_entry(in->arena, secret, "tls.crt", NULL);
	const char *key = data_entry(in->arena, secret, "tls.key", NULL);
	struct err err = { .msg = "expected the entries tls.crt and tls.key" };

	if (!secret || (certificate && key && pair_is_valid(certificate, key, &err)))
		return CHECK_NONE;
	return check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_INVALID_SECRET,
		PATIENCE_NONE, "Secret \"%s\" of the Ingress: %s", in->conf.ingress.tls_secret,
		err.msg);
}

void expiry_record(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	if (in->host_certificates.n == 0)
		return;
	const struct expiry e = first_expiry(in);

	if (e.dates.not_after > 0 && validity_warning_s(e.dates) <= in->world->now_s)
		json_set_str(p->arena, p->status, STATUS_EXPIRING_SECRET, e.name);
}

struct check expiry_check(const struct inputs *in)
{
	return check_worse(ingress_pair_check(in),
		check_worse(all_not_before_check(in), first_expiry_check(in)));
}
