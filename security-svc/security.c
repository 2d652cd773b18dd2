#include "security-svc/security.h"

#include <sys/param.h>

#include "lib/api/access/bus.h"
#include "lib/api/caller/expiry.h"
#include "lib/api/finding.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/validity.h"
#include "security-svc/announcement.h"
#include "security-svc/compile.h"
#include "security-svc/compromised.h"
#include "security-svc/operator.h"
#include "security-svc/outdated.h"
#include "security-svc/shared_key.h"

enum {
	MAX_NAME = 244, /* so that <name>-security is a name, too */
};

static bool uses_certificate(const struct security *s, const struct security_entry *e)
{
	return e->certificate && (s->type == SECURITY_JWT || s->type == SECURITY_OAUTH);
}

static bool uses_credentials(const struct security *s, const struct security_entry *e)
{
	return e->credentials && s->type != SECURITY_JWT;
}

void security_needs(const struct world *w, struct needs *n)
{
	const char *compiled = security_policy_name(n->arena, w->root_ref.name);
	struct findings ignored;
	struct security s;

	operator_needs(w, n);
	announcement_need(w, n);
	need_input(n, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER));
	need_input(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	if (w->root)
		need_kept_child(n, KIND_SECRET, w->root_ref.ns, compiled);
	findings_init(&ignored, n->arena);
	security_decode(n->arena, w->root, &s, &ignored);
	if (s.consumers.valid)
		return;
	if (s.type == SECURITY_APIKEY)
		need_input(n, KIND_SECRET, w->system_ns, SECURITY_KEYS_SECRET);
	vec_foreach (const struct security_entry *, e, &s.entries) {
		if (uses_certificate(&s, e))
			need_input(n, KIND_SECRET, w->root_ref.ns, e->certificate);
		if (uses_credentials(&s, e))
			need_input(n, KIND_SECRET, w->root_ref.ns, e->credentials);
		if (e->shared_key && e->shared_key->secret)
			need_input(n, KIND_SECRET, w->root_ref.ns, e->shared_key->secret);
	}
}

/* ---- conditions ---- */

static void check_name(const struct world *w, struct findings *f)
{
	if (strlen(w->root_ref.name) > MAX_NAME)
		finding_add(f, FINDING_INVALID_FIELD, "metadata.name",
			"has more than %d characters", MAX_NAME);
}

#define CONSUMERS_REMOVED "was removed, so no key is accepted"

/* Returns whether this object has had consumers. A Secret that another object controls is left from
 * an earlier Security of the same name. The condition remembers it if the Secret is lost. */
static bool consumers_were_listed(const struct world *w)
{
	const struct json *secret = world_get(
		w, KIND_SECRET, w->root_ref.ns, security_policy_name(w->arena, w->root_ref.name));
	const char *owner = json_get_str(meta_controller(secret), "uid");
	const char *before = json_get_str(status_condition(w->root, COND_ACCEPTED), "message");
	size_t n = 0;
	const char *text = data_entry(w->arena, secret, SECURITY_POLICY_KEY, &n);
	struct security_policy last;
	struct err ignored;

	if (!text)
		return before && strstr(before, CONSUMERS_REMOVED);
	return (!owner || str_eq(owner, meta_uid(w->root))) &&
	       security_policy_read(w->arena, text, n, &last, &ignored) && last.consumers;
}

/* Without `consumers`, a Security accepts the keys of the portal and of gateways. */
static void consumers_check_kept(
	const struct world *w, const struct security *s, struct findings *f)
{
	if (s->type == SECURITY_APIKEY && !s->consumers.valid && consumers_were_listed(w))
		finding_add(f, FINDING_INVALID_FIELD, "spec.consumers",
			CONSUMERS_REMOVED
			"; write consumers: [], or delete the Security and create it again to accept the keys of the portal and of gateways");
}

static struct check refs_check(const struct world *w, const struct compiled *c)
{
	if (c->problem)
		return unresolved_check(w, c->reason, c->problem);
	if (c->ignored)
		return check_ok(w->arena, COND_RESOLVED_REFS, REASON_RESOLVED,
			"the sample certificate in Secret \"%s\" is not trusted, because trustSampleCertificate of ConfigMap controller-config is not \"true\"",
			c->ignored);
	return check_ok(w->arena, COND_RESOLVED_REFS, REASON_RESOLVED, "%s", "");
}

/* Reports the first entry that admits nobody. The Security stays ready for its other entries. */
static struct check issuers_check(struct arena *a, const struct security *s)
{
	vec_foreach (const struct security_entry *, e, &s->entries) {
		const char *why = s->type == SECURITY_JWT ? security_entry_owner_error(a, e) : NULL;

		if (why)
			return check_failed(a, COND_ISSUERS_USABLE, REASON_OWNER_CLAIM_MISSING,
				PATIENCE_NONE, "%s: %s", e->path, why);
	}
	return CHECK_NONE;
}

struct date {
	const char *reason;
	const char *verb;
	int64_t at; /* the moment that the message names */
};

/* What there is to say about one certificate now; reason NULL: nothing. */
static int64_t certificate_warning_s(const struct compiled_cert *c)
{
	return validity_warning_s((struct validity){ c->not_before, c->not_after });
}

static struct date certificate_date(const struct compiled_cert *c, int64_t now)
{
	if (c->not_after <= now)
		return (struct date){ REASON_CERT_EXPIRED, "expired", c->not_after };
	if (c->not_before > now)
		return (struct date){ REASON_CERT_NOT_YET_VALID, "is valid from", c->not_before };
	if (certificate_warning_s(c) <= now)
		return (struct date){ REASON_CERT_EXPIRES_SOON, "expires", c->not_after };
	return (struct date){ 0 };
}

static int severity(const char *reason)
{
	if (!reason)
		return 0;
	return str_eq(reason, REASON_CERT_EXPIRES_SOON) ? 1 : 2;
}

static struct check certificates_check(const struct world *w, const struct compiled *c)
{
	const char *worst = NULL;
	struct str s;

	if (!c->has_certificates)
		return CHECK_NONE;
	str_init(&s, w->arena, 4096);
	vec_foreach (const struct compiled_cert *, cert, &c->certs) {
		struct date d = certificate_date(cert, w->now_s);

		if (!d.reason)
			continue;
		if (severity(d.reason) > severity(worst))
			worst = d.reason;
		str_addf(&s, "%scertificate of Secret \"%s\" %s %s", s.len > 0 ? "; " : "",
			cert->secret, d.verb, clock_rfc3339(w->arena, d.at * 1000));
	}
	if (!worst)
		return check_ok(w->arena, COND_CERTIFICATES_VALID, REASON_VALID, "%s", "");
	return check_failed(w->arena, COND_CERTIFICATES_VALID, worst, PATIENCE_NONE, "%s", s.ptr);
}

/* The default Security also reports the certificates of the bus, which has no status of its own.
 * The alert for certificates counts these conditions. */
static void bus_certificates_add(const struct world *w, struct compiled *c)
{
	const struct validity bus = operator_bus_validity(w);
	struct compiled_cert *dates = arena_alloc(w->arena, sizeof(*dates));

	*dates = (struct compiled_cert){ BUS_TLS_SECRET, .not_before = bus.not_before,
		.not_after = bus.not_after };
	if (dates->not_after == 0)
		return;
	c->has_certificates = true;
	vec_add(w->arena, &c->certs, dates);
}

enum {
	LONGEST_REVISIT_S = 365 * 24 * 3600, /* the status cannot store the end of 9999-12-31 */
};

/* No watch reports that a certificate or a consumer reaches one of its dates. */
static void requeue_for_dates(struct plan *p, const struct security *s, const struct compiled *c)
{
	int64_t now = p->world->now_s;

	json_foreach (consumer, s->consumers.valid)
		if (expiry_of(consumer) != INT64_MAX)
			plan_revisit(p, MIN(expiry_of(consumer) - now, LONGEST_REVISIT_S));
	vec_foreach (const struct compiled_cert *, cert, &c->certs) {
		const int64_t moments[] = { cert->not_before, certificate_warning_s(cert),
			cert->not_after };

		for (size_t i = 0; i < ARRAY_LEN(moments); i++)
			plan_revisit(p, moments[i] - now);
	}
}

/* ---- the Secret ---- */

static struct json *secret_manifest(
	struct arena *a, const char *security, const struct security_policy *policy)
{
	const char *text = json_canonical(a, security_policy_json(a, policy));

	return json_format(a,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque',"
		"'data':{'" SECURITY_POLICY_KEY "':%s}}",
		security_policy_name(a, security), base64_encode(a, text, strlen(text)));
}

static void check_and_apply(struct plan *p, const struct compiled *c)
{
	plan_check(p, compromised_check(p->world, c));
	if (!c->problem)
		plan_apply_secret(p, secret_manifest(p->arena, p->world->root_ref.name, &c->policy),
			c->credentials);
}

static struct vec inherited_labels(const struct world *w)
{
	return conf_inherited_labels(w->arena,
		world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER)),
		world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS));
}

bool security_reconcile(const struct world *w, struct plan *p, struct err *err)
{
	struct compiled c = { 0 };
	struct findings f;
	struct security s;

	(void)err;
	if (!w->root || meta_deleting(w->root))
		return true;
	plan_inherit_labels(p, inherited_labels(w));
	findings_init(&f, p->arena);
	security_decode(p->arena, w->root, &s, &f);
	check_name(w, &f);
	consumers_check_kept(w, &s, &f);
	if (str_eq(w->root_ref.ns, w->system_ns))
		shared_keys_refuse(&s, &f);
	if (!findings_fatal(&f))
		compile(p->arena, w, &s, &f, &c);
	bus_certificates_add(w, &c);
	plan_check(p, accepted_check(p->arena, &f));
	plan_check(p, unused_fields_check(p->arena, &f));
	plan_check(p, findings_fatal(&f)
			      ? check_blocked(p->arena, COND_RESOLVED_REFS, COND_ACCEPTED)
			      : refs_check(w, &c));
	plan_check(p, issuers_check(p->arena, &s));
	plan_check(p, certificates_check(w, &c));
	if (!findings_fatal(&f))
		check_and_apply(p, &c);
	if (findings_fatal(&f) || c.problem)
		outdated_secret_apply(p, &s);
	operator_report(p);
	operator_keep_secret(p);
	plan_readiness(p);
	requeue_for_dates(p, &s, &c);
	return true;
}
