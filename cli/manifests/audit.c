#include "cli/manifests/audit.h"

#include <string.h>
#include <time.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_issuer.h"
#include "api-svc/portal/scopes.h"
#include "api-svc/status/route_summary.h"
#include "cli/manifests/declared.h"
#include "compiler/explain/writer.h"
#include "gateway/core/auth/consumers.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/core.h"
#include "lib/api/caller/expiry.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

struct audit {
	struct arena *a;
	const struct cluster *cluster;
	const struct inputs *in;
	const struct json *portal_securities;
	struct map securities; /* struct audited_security *, by name */
	struct core *core;     /* NULL until the first operation */
};

struct audited_security {
	bool is_read;
	bool is_default;
	struct security spec;
	struct vec consumers; /* struct token * */
};

/* The cells of one operation, as lists of texts. */
struct cells {
	struct json *issuers;
	struct json *consumers;
	struct json *subscription;
	struct json *notes;
};

struct audit *audit_new(
	const struct cluster *c, const struct inputs *in, const struct toolkit_inputs *declared)
{
	struct audit *audit = arena_alloc(c->arena, sizeof(*audit));

	*audit = (struct audit){ .a = c->arena,
		.cluster = c,
		.in = in,
		.portal_securities = declared_portal_securities(c, in, declared) };
	return audit;
}

static struct audited_security *security_get(struct audit *audit, const char *name)
{
	struct audited_security *s = map_get(&audit->securities, span_of(name));
	const struct json *object;
	struct findings ignored;

	if (s)
		return s;
	s = arena_alloc(audit->a, sizeof(*s));
	map_set(audit->a, &audit->securities, span_of(name), s);
	object = declared_security(audit->cluster, audit->in->ns, name);
	/* An object without a version was rebuilt from the summary in the API's status. */
	s->is_read = !str_empty(meta_version(object));
	if (!s->is_read)
		return s;
	findings_init(&ignored, audit->a);
	security_decode(audit->a, object, &s->spec, &ignored);
	s->is_default = declared_is_default(audit->cluster, object);
	return s;
}

/* ---- consumers ---- */

/* Loads a Security's consumers and deny list as a gateway does. Their keys are unknown, so each
 * consumer that has not expired gets its name as its key. */
static bool consumers_load(struct arena *a, struct audited_security *s, struct credential_set *ret)
{
	struct json *list = json_array(a);
	struct err ignored;
	const char *text;

	json_foreach (consumer, s->spec.consumers.valid) {
		const struct span name = span_of(json_get_str(consumer, "name"));
		struct json *copy = json_dup(a, consumer);

		json_set(a, copy, "keySha256",
			json_format(a, "[%s]", sha256_hex(a, name.at, name.n)));
		if (json_first(json_get(consumer, "keySha256")) && time(NULL) < expiry_of(consumer))
			json_add(list, copy);
	}
	text = json_text(
		a, security_policy_json(a, &(struct security_policy){ .type = SECURITY_APIKEY,
						   .deny = s->spec.deny,
						   .consumers = list }));
	if (!credential_set_read(a, SCHEME_API_KEY, text, strlen(text), ret, &ignored))
		return false;
	s->consumers = (struct vec){ 0 };
	json_foreach (consumer, list) {
		struct token *t = arena_alloc(a, sizeof(*t));

		if (consumer_find(a, &ret->consumers, span_of(json_get_str(consumer, "name")), t) ==
			REFUSAL_NONE)
			vec_add(a, &s->consumers, t);
	}
	return true;
}

static void core_release(void *core)
{
	core_free(core);
}

static void core_load(struct audit *audit, const struct contract *c)
{
	struct credentials *credentials = credentials_new(audit->a, c);

	for (size_t i = 0; i < c->n_schemes; i++) {
		struct audited_security *s = security_get(audit, c->schemes[i].security);

		if (s->is_read && c->schemes[i].type == SCHEME_API_KEY)
			s->is_read = consumers_load(audit->a, s, &credentials->sets[i]);
	}
	audit->core = core_new(c, NULL);
	arena_defer(audit->a, core_release, audit->core);
	core_set_credentials(audit->core, credentials);
}

static bool consumer_passes(const struct audit *audit, const struct explained *x,
	const char *security, const struct token *consumer)
{
	for (size_t i = 0; i < x->contract->n_schemes; i++)
		if (str_eq(x->contract->schemes[i].security, security) &&
			consumer_is_permitted(audit->core, x->api, x->compiled, i, consumer))
			return true;
	return false;
}

/* Adds the passing consumers as one text, because a Security may have thousands. */
static void consumers_add(
	struct audit *audit, const struct explained *x, const char *security, struct json *to)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct audited_security *s = security_get(audit, security);
	struct str names;

	str_init(&names, scratch, JSON_MAX_TEXT);
	vec_foreach (const struct token *, consumer, &s->consumers)
		if (consumer_passes(audit, x, security, consumer))
			str_addf(&names, "%s%s", names.len > 0 ? "; " : "", consumer->subject);
	if (names.len > 0)
		json_add_str(audit->a, to, names.ptr);
}

/* ---- issuers ---- */

static bool tokens_need_scopes(const struct contract_operation *op)
{
	for (size_t i = 0; i < op->n_requirements; i++)
		if (op->requirements[i].n_issuers > 0 && op->requirements[i].scopes.n == 0)
			return false;
	return true;
}

static void issuer_add(
	struct arena *a, const char *issuer, const char *need, const struct cells *to)
{
	if (!issuer)
		return;
	json_add_str(a, to->issuers, issuer);
	json_add_str(a, to->subscription, arena_printf(a, "%s for %s", need, issuer));
}

/* Adds a certificate that the default Security trusts beside the portal's keys, under the same
 * issuer. Its tokens have their own rule, so the cell names the certificate. */
static void namesake_add(
	struct arena *a, const struct security_entry *e, const char *need, const struct cells *to)
{
	json_add_str(a, to->issuers, e->issuer);
	json_add_str(a, to->subscription,
		arena_printf(
			a, "%s for tokens that the certificate %s verifies", need, e->certificate));
}

static void issuers_add(const struct audit *audit, const struct contract_operation *op,
	const struct audited_security *s, const struct cells *to)
{
	const char *portal = portal_issuer_get(audit->in);
	struct arena *a = audit->a;

	vec_foreach (const struct security_entry *, e, &s->spec.entries) {
		const bool is_portal = declared_names_portal(audit->in, e);
		/* A certificate is another key than the portal's, under the same issuer. Its tokens
		 * need a subscription only for their scopes. */
		const bool is_needed = e->validate_subscription ||
				       (is_portal && (!e->certificate || tokens_need_scopes(op)));
		const char *need = is_needed ? "needed" : "not needed";

		if (s->spec.type == SECURITY_OAUTH)
			issuer_add(a, e->introspection_url ? e->introspection_url : e->endpoint,
				is_portal ? "needed" : "left to the key manager", to);
		else if (s->is_default && is_portal && e->issuer && e->certificate)
			namesake_add(a, e, need, to);
		else if (e->shared_key && !e->issuer)
			issuer_add(a,
				arena_printf(
					a, "the shared key %s", shared_key_name(a, e->shared_key)),
				need, to);
		else if (s->spec.type == SECURITY_JWT)
			issuer_add(a, e->issuer, need, to);
	}
	if (s->spec.type == SECURITY_JWT && s->is_default)
		issuer_add(a, portal ? portal : "the portal, if it is installed", "needed", to);
	if (s->spec.type == SECURITY_APIKEY && !s->spec.consumers.valid) {
		json_add_str(a, to->issuers, "API keys of the portal or the gateway");
		json_add_str(a, to->subscription, "needed for API keys of the portal");
	}
}

/* ---- an operation ---- */

static void security_add(
	struct audit *audit, const struct explained *x, const char *name, const struct cells *to)
{
	const struct audited_security *s = security_get(audit, name);
	struct arena *a = audit->a;

	if (!s->is_read) {
		json_add_str(a, to->notes,
			arena_printf(
				a, "cannot read the issuers and consumers of Security %s", name));
		return;
	}
	issuers_add(audit, x->compiled, s, to);
	consumers_add(audit, x, name, to->consumers);
	if (s->spec.type == SECURITY_BASIC)
		json_add_str(a, to->notes,
			arena_printf(a,
				"the users of Security %s are in Secrets, which are not read",
				name));
	if (json_first(s->spec.deny))
		json_add_str(a, to->notes, arena_printf(a, "Security %s has a deny list", name));
}

static bool operation_accepts_any(const struct contract *c, const struct contract_operation *op,
	const struct json *securities)
{
	for (size_t i = 0; i < op->n_issuers; i++)
		if (json_has_str(securities, c->issuers[op->issuers[i]].security))
			return true;
	for (size_t i = 0; i < op->n_schemes; i++)
		if (json_has_str(securities, c->schemes[op->schemes[i]].security))
			return true;
	return false;
}

static const char *scope_holders_text(struct arena *a, const char *scope, const struct json *groups)
{
	const char *text = NULL;

	if (json_has_str(groups, PORTAL_ALL_SUBSCRIBERS) ||
		(!groups && str_eq(scope, PORTAL_DEFAULT_SCOPE)))
		return "every subscriber";
	json_foreach (group, groups)
		text = arena_printf(a, "%s%s%s", text ? text : "", text ? " or " : "members of ",
			json_str(group));
	return text ? text : "the API's publishers and the groups in unlistedScopeGroups";
}

/* Notes to whom the portal grants each of the operation's scopes. */
static void scopes_note(const struct audit *audit, const struct explained *x, struct json *notes)
{
	const struct contract_operation *op = x->compiled;
	struct arena *a = audit->a;
	const struct json *groups;

	if (op->n_scopes == 0 || !operation_accepts_any(x->contract, op, audit->portal_securities))
		return;
	groups = scopes_groups(audit->in, x->api);
	for (size_t i = 0; i < op->n_scopes; i++)
		json_add_str(a, notes,
			arena_printf(a, "the portal grants the scope %s to %s", op->scopes[i],
				scope_holders_text(
					a, op->scopes[i], json_get(groups, op->scopes[i]))));
}

static void route_note(struct arena *a, const struct explained *x, struct json *notes)
{
	const bool is_unvalidated = x->compiled && route_evades_validation(x->api, x->compiled);

	if (x->op->route)
		json_add_str(a, notes,
			arena_printf(a, "route %s%s%s", x->op->route->name,
				x->op->route->takes_undocumented ? " for undocumented calls" : "",
				is_unvalidated ? ", which is not validated" : ""));
}

static void shared_counters_note(struct arena *a, const struct tiers *limits, struct json *notes)
{
	for (size_t i = 0; i < limits->n; i++)
		if (limits->at[i].limit->counts_together)
			json_add_str(a, notes,
				arena_printf(a, "RateLimiting %s is counted together",
					limits->at[i].name));
}

/* Returns the document's state in the portal, or "" if the API's status has none. */
static const char *state_find(const struct inputs *in, const char *base_path)
{
	json_foreach (document, json_path(in->world->root, "status", "portal", "documents", NULL))
		if (str_eq(json_get_str(document, "basePath"), *base_path ? base_path : "/") &&
			json_get_str(document, "state"))
			return json_get_str(document, "state");
	return "";
}

void audit_extend(void *arg, const struct explained *subject, struct json *operation)
{
	struct audit *audit = arg;
	struct arena *a = audit->a;
	const struct cells cells = { json_array(a), json_array(a), json_array(a), json_array(a) };

	if (!audit->core)
		core_load(audit, subject->contract);
	route_note(a, subject, cells.notes);
	if (subject->compiled)
		shared_counters_note(a, &subject->compiled->rate_limits, cells.notes);
	if (subject->compiled && !operation_lacks_sign_in(subject->api, subject->compiled)) {
		json_foreach (name, json_get(operation, "securities"))
			security_add(audit, subject, json_str(name), &cells);
		scopes_note(audit, subject, cells.notes);
	}
	json_set(a, operation, "audit",
		json_format(a,
			"{'issuers':%j,'consumers':%j,'subscription':%j,'notes':%j,'state':[%s]}",
			cells.issuers, cells.consumers, cells.subscription, cells.notes,
			state_find(audit->in, subject->api->base_path)));
}
