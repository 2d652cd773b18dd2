/* The names of the Securities come from in->scan, a first pass over the API's documents. A name is
 * looked up in the API's namespace, with two exceptions. A name from an APIPolicy refers to the
 * operator's namespace, and the default Security falls back to that namespace. */
#include "api-svc/inputs/securities.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/apipolicy.h"
#include "lib/api/caller/scope_sets.h"
#include "lib/api/derived_name.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/memo.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* Returns the Security's name in Kubernetes. Names from an APIPolicy have a prefix, which is
 * removed. */
static const char *object_name(const char *security)
{
	return api_policy_object(security) ? api_policy_object(security) : security;
}

/* Returns the name of the Secret with a Security's policy: its keys and rules as security-svc
 * compiled them. That policy is unrelated to the kind APIPolicy. */
static const char *policy_secret(const struct world *w, const char *security)
{
	return security_policy_name(w->arena, object_name(security));
}

bool securities_has_own_default(const struct inputs *in)
{
	return in->had_own_default || world_get(in->world, KIND_SECURITY, in->ns, DEFAULT_SECURITY);
}

const char *securities_default(const struct inputs *in)
{
	if (in->scan.default_security && !securities_has_own_default(in))
		return in->scan.default_security;
	return DEFAULT_SECURITY;
}

static bool security_is_team_default(const struct inputs *in, const char *name, const char *ns)
{
	return str_eq(name, DEFAULT_SECURITY) && !str_eq(ns, in->world->system_ns);
}

bool securities_is_own_default(const struct inputs *in, const char *name, const char *ns)
{
	return in->scan.forwards_token && security_is_team_default(in, name, ns);
}

static const char *placeholder_replace(
	struct arena *a, const char *text, const char *placeholder, const char *value)
{
	const char *at = strstr(text, placeholder);

	return at ? arena_printf(a, "%.*s%s%s", (int)(at - text), text, value,
			    placeholder_replace(a, at + strlen(placeholder), placeholder, value))
		  : text;
}

const char *securities_audience(const struct inputs *in, const char *name, const char *audience)
{
	if (!api_policy_object(name) || !audience || strlen(audience) > CONTRACT_MAX_TEXT)
		return audience;
	return placeholder_replace(in->arena,
		placeholder_replace(in->arena, audience, "{namespace}", in->ns), "{api}", in->name);
}

/* Returns the Secret with a Security's compiled policy. The default Security falls back to the
 * operator's namespace if the API's has none. */
static const struct json *find_policy(const struct inputs *in, const char *security)
{
	const struct world *w = in->world;
	const char *secret = policy_secret(w, security);
	const struct json *found = world_get(
		w, KIND_SECRET, api_policy_object(security) ? w->system_ns : in->ns, secret);

	if (found || !str_eq(security, DEFAULT_SECURITY) || securities_has_own_default(in))
		return found;
	return world_get(w, KIND_SECRET, w->system_ns, secret);
}

/* What the compiler's warnings need to know about the users and consumers of a Security. */
struct callers {
	struct scope_sets scopes;
	struct vec plans; /* const char * */
};

/* Returns the policy in a Secret with only one consumer for each combination of plan and scopes,
 * and without their other fields. Returns NULL if it cannot be parsed. */
static const char *policy_condense(
	struct arena *a, const struct json *secret, const char *argument UNUSED)
{
	size_t n = 0;
	const char *text = data_entry(a, secret, SECURITY_POLICY_KEY, &n);
	struct err ignored;
	struct json *policy = text ? json_parse(a, text, n, &ignored) : NULL;
	struct json *distinct = json_array(a);
	struct map known = { 0 };

	if (!json_get(policy, "consumers"))
		return policy ? text : NULL;
	json_foreach (consumer, json_get(policy, "consumers")) {
		const char *plan = json_get_str(consumer, "plan");
		const struct json *scopes = json_get(consumer, "scopes");
		const struct span key = span_of(arena_printf(
			a, "%s %s", plan ? plan : "", scopes ? json_canonical(a, scopes) : ""));

		if (map_get(&known, key))
			continue;
		map_set(a, &known, key, distinct);
		json_add(distinct, json_format(a, "{'plan':%s,'scopes':%j}", plan, scopes));
	}
	json_set(a, policy, "consumers", distinct);
	return json_text(a, policy);
}

/* Reads a policy with an empty list in place of its consumers. They can take several megabytes in
 * each reconcile, and only their presence, scopes and plans matter here. ret_callers may be NULL.
 */
static bool policy_parse(const struct inputs *in, const struct json *secret,
	struct security_policy *ret, struct callers *ret_callers)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *text = memo_call(in->world->memo, scratch, policy_condense, secret, NULL);
	struct err ignored;
	struct json *policy = text ? json_parse(scratch, text, strlen(text), &ignored) : NULL;
	struct arena *a = in->arena;

	if (!policy)
		return false;
	if (ret_callers) {
		scope_sets_add_consumers(a, &ret_callers->scopes, json_get(policy, "consumers"));
		ret_callers->plans = consumers_plans(a, json_get(policy, "consumers"));
	}
	if (json_get(policy, "consumers")) {
		json_set(scratch, policy, "consumers", json_array(scratch));
		text = json_text(scratch, policy);
	}
	return security_policy_read(a, text, strlen(text), ret, &ignored);
}

bool securities_policy_get(const struct inputs *in, const char *name, struct security_policy *ret)
{
	return policy_parse(in, find_policy(in, name), ret, NULL);
}

static void fill_issuer(
	struct arena *a, const struct security_policy_entry *e, struct toolkit_issuer *ret)
{
	struct toolkit_key *keys = arena_alloc(a, e->keys.n * sizeof(*keys) + 1);
	size_t n = 0;

	vec_foreach (const struct security_key *, k, &e->keys)
		keys[n++] =
			(struct toolkit_key){ k->pem, strlen(k->pem), k->not_before, k->not_after };
	*ret = (struct toolkit_issuer){ .issuer = e->issuer,
		.audience = e->audience,
		.validate_subscription = e->validate_subscription,
		.proxy_verifies_binding = e->proxy_verifies_binding,
		.keys = keys,
		.n_keys = n,
		.jwks_url = e->uses_discovery ? NULL : e->jwks_url,
		.jwks_ca = e->jwks_ca,
		.claims = e->claims,
		.scope_prefix = e->scope_prefix,
		.shared_key = e->shared_key };
}

/* Returns whether the Security trusts the sample certificate, whose private key is public. */
static bool policy_trusts_sample(const struct security_policy *policy)
{
	vec_foreach (const struct security_policy_entry *, e, &policy->entries)
		vec_foreach (const struct security_key *, k, &e->keys)
			if (policy->type == SECURITY_JWT && str_eq(k->id, SECURITY_SAMPLE_KEY))
				return true;
	return false;
}

static struct toolkit_security security_of_policy(
	const struct inputs *in, const char *name, const struct security_policy *policy)
{
	struct toolkit_issuer *issuers =
		arena_alloc(in->arena, policy->entries.n * sizeof(*issuers) + 1);
	struct toolkit_security s = { .name = name,
		.type = security_type_name(policy->type),
		.issuers = issuers,
		.has_deny = policy->deny != NULL,
		.deny = policy->deny,
		.has_consumers = policy->consumers != NULL };

	if (policy->type == SECURITY_JWT)
		vec_foreach (const struct security_policy_entry *, e, &policy->entries)
			fill_issuer(in->arena, e, &issuers[s.n_issuers++]);
	for (size_t i = 0; i < s.n_issuers; i++)
		issuers[i].audience = securities_audience(in, name, issuers[i].audience);
	if (policy->type == SECURITY_OAUTH && policy->entries.n > 0) {
		const struct security_policy_entry *e = policy->entries.at[0];

		s.endpoint = e->endpoint;
		s.has_exact_endpoint = e->has_exact_endpoint;
		s.audience = e->audience;
		s.proxy_verifies_binding = e->proxy_verifies_binding;
	}
	return s;
}

/* Converts the compiled policy in a Secret for the compiler, and adds the name to in->compromised
 * if it trusts the sample certificate. Returns false if it cannot be parsed. */
static bool compiled_policy_read(struct inputs *in, const char *name, const struct json *secret,
	struct toolkit_security *ret)
{
	struct callers *callers = arena_alloc(in->arena, sizeof(*callers));
	struct scope_sets *scopes = &callers->scopes;
	struct security_policy policy;

	if (!policy_parse(in, secret, &policy, callers))
		return false;
	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		if (policy.type == SECURITY_BASIC)
			scope_sets_add_user(in->arena, scopes, e->scopes);
	if (policy_trusts_sample(&policy))
		vec_add(in->arena, &in->compromised, arena_dup(in->arena, name));
	*ret = security_of_policy(in, name, &policy);
	ret->is_own_default = securities_is_own_default(in, name, ref_of(secret).ns);
	ret->scope_sets = scopes->texts.n > 0 ? scopes : NULL;
	ret->plans = callers->plans;
	return true;
}

static bool policy_has_callers(const struct security_policy *policy)
{
	vec_foreach (const struct security_policy_entry *, e, &policy->entries)
		if (e->username)
			return true;
	return policy->consumers != NULL;
}

/* Returns whether an APIPolicy names this Security to accept the portal's API keys. It must be of
 * type apiKey and have no credentials or consumers. A Security in the APIPolicy's defaults does not
 * qualify, because API keys would bypass the scopes that documents require. */
static bool policy_admits_portal_keys(
	const struct inputs *in, const char *name, const struct security_policy *policy)
{
	const struct vec defaults =
		policy_objects(in->arena, &in->api_policies, POLICY_DEFAULTS, "security");

	return api_policy_object(name) && policy->type == SECURITY_APIKEY &&
	       !policy_has_callers(policy) && (defaults.n == 0 || !str_eq(name, defaults.at[0]));
}

/* Returns whether public keys are all that a gateway needs for the Security. */
static bool security_is_public(const struct toolkit_security *s)
{
	return str_eq(s->type, security_type_name(SECURITY_JWT)) &&
	       !toolkit_security_has_shared_key(s);
}

/* Returns the type for a message, such as "basic" or "jwt with a sharedKey". */
static const char *type_describe(const struct toolkit_security *s)
{
	return toolkit_security_has_shared_key(s) ? "jwt with a sharedKey" : s->type;
}

bool securities_get_public(const struct inputs *in, const char *name, struct toolkit_security *ret)
{
	const struct json *secret = find_policy(in, name);
	struct security_policy policy;

	if (!policy_parse(in, secret, &policy, NULL))
		return false;
	*ret = security_of_policy(in, name, &policy);
	ret->is_own_default = security_is_team_default(in, name, ref_of(secret).ns);
	return security_is_public(ret) || policy_admits_portal_keys(in, name, &policy);
}

bool security_has_secrets(const struct toolkit_security *s)
{
	return !security_is_public(s) && !api_policy_object(s->name);
}

/* Refuses credentials from another namespace, because a pod can only mount Secrets of its own
 * namespace. */
static void check_mountable(
	const struct world *w, struct inputs *in, const struct toolkit_security *s)
{
	if (!security_is_public(s) && !world_get(w, KIND_SECRET, in->ns, policy_secret(w, s->name)))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"Security \"%s\" of namespace \"%s\" is of type %s: credentials cannot be used from "
			"another namespace; create the Security in namespace \"%s\"",
			s->name, w->system_ns, type_describe(s), in->ns);
}

/* Adds the Security that was just read, unless the copy of its credentials can have no name. That
 * name cannot be shortened, because the Security is later found by it. */
static void security_add(struct inputs *in)
{
	const struct toolkit_security *s = &in->securities[in->n_securities];
	const size_t prefix = strlen(names_credentials(in->arena, in->name, ""));

	check_mountable(in->world, in, s);
	if (security_has_secrets(s) && prefix + strlen(s->name) > SUBDOMAIN_MAX_CHARS)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"the name of Security \"%s\" is too long for this API; give it at most %zu characters",
			s->name, SUBDOMAIN_MAX_CHARS - prefix);
	else
		in->n_securities++;
}

static void security_not_ready(
	struct inputs *in, enum problem_kind kind, const char *name, const char *ns)
{
	inputs_problem(in, kind, REASON_SECURITY_NOT_READY,
		"Security \"%s\" in namespace \"%s\" is not ready; see kubectl describe security %s "
		"-n %s",
		name, ns, name, ns);
}

static bool api_names_securities(const struct inputs *in)
{
	return json_get(in->api.settings, "security") != NULL;
}

static const char *missing_security_remedy(const struct inputs *in, const char *name)
{
	if (str_eq(name, DEFAULT_SECURITY) && in->had_own_default)
		return arena_printf(in->arena,
			"; create it again, or name another Security; to admit the callers of the installation's default instead, run kubectl annotate secret -n %s %s " ANNOTATION_OWN_DEFAULT
			"-",
			in->ns, names_deny_lists(in->arena, in->name));
	if (str_eq(name, DEFAULT_SECURITY))
		return " or in the operator's namespace; apply deploy/controller-configs/default_security_cr.yaml";
	json_foreach (rule, json_get(in->api.settings, "operations"))
		if (json_has_str(json_get(rule, "security"), name))
			return "; create it, or correct spec.operations of the API";
	json_foreach (route, json_get(in->api.settings, "routes"))
		if (json_has_str(json_get(route, "security"), name))
			return "; create it, or correct spec.routes of the API";
	return api_names_securities(in) ? "; create it, or correct spec.security of the API"
					: "; create it or correct the document";
}

static void missing_security(const struct world *w, struct inputs *in, const char *name)
{
	const struct object *o = world_find(w, KIND_SECURITY, in->ns, name);

	if (!o)
		return;
	if (o->json)
		security_not_ready(in, PROBLEM_UNRESOLVED, name, in->ns);
	else
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECURITY_NOT_FOUND,
			"Security \"%s\" not found in namespace \"%s\"%s", name, in->ns,
			missing_security_remedy(in, name));
}

/* Reads a Security that an APIPolicy names, from the operator's namespace. One with credentials is
 * refused, because they would have to be copied into the API's namespace. */
static void api_policy_security_read(struct inputs *in, const char *name, const struct json *secret)
{
	const char *object = api_policy_object(name), *ns = in->world->system_ns;
	struct toolkit_security *s = &in->securities[in->n_securities];

	if (!secret || !compiled_policy_read(in, name, secret, s))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECURITY_NOT_FOUND,
			"an APIPolicy names Security \"%s\", which is missing or not ready in namespace \"%s\"; ask an administrator to create or correct it",
			object, ns);
	else if (!securities_get_public(in, name, s))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_API_POLICY,
			"an APIPolicy names Security \"%s\" of namespace \"%s\", which is of type %s; ask an administrator to name one of type JWT with public keys, or in overrides one of type apiKey without credentials and consumers",
			object, ns, type_describe(s));
	else
		in->n_securities++;
}

/* Adds a Security to in->securities unless it is there already. A missing Security is a problem
 * only if it is required, but one that exists and is not ready always is. */
static void read_security(const struct world *w, struct inputs *in, const char *name, bool required)
{
	const struct json *secret = find_policy(in, name);

	for (size_t i = 0; i < in->n_securities; i++)
		if (str_eq(in->securities[i].name, name))
			return;
	if (api_policy_object(name))
		api_policy_security_read(in, name, secret);
	else if (secret &&
		 compiled_policy_read(in, name, secret, &in->securities[in->n_securities]))
		security_add(in);
	else if (required || world_get(w, KIND_SECURITY, in->ns, name))
		missing_security(w, in, name);
	if (meta_annotation(secret, ANNOTATION_OUTDATED))
		security_not_ready(in, PROBLEM_TOLERATED, object_name(name),
			json_get_str(json_get(secret, "metadata"), "namespace"));
}

/* Returns the name of a Security that the gateway uses and that trusts the sample certificate, or
 * NULL if there is none. */
static const char *compromised_in_use(const struct inputs *in, const struct contract *c)
{
	vec_foreach (const char *, name, &in->compromised)
		for (size_t i = 0; i < c->n_issuers; i++)
			if (str_eq(c->issuers[i].security, name))
				return name;
	return NULL;
}

struct check securities_check(const struct inputs *in, const struct contract *contract)
{
	const struct json *before = status_condition(in->world->root, COND_KEY_COMPROMISED);
	const char *name = inputs_are_valid(in) ? compromised_in_use(in, contract) : NULL;

	if (name)
		return check_failed(in->arena, COND_KEY_COMPROMISED, REASON_PRIVATE_KEY_IS_PUBLIC,
			PATIENCE_NONE,
			"anybody can sign tokens for this API: Security \"%s\" trusts the sample certificate; see kubectl describe security %s -n %s",
			object_name(name), object_name(name),
			json_str(json_path(find_policy(in, name), "metadata", "namespace", NULL)));
	if (!inputs_are_valid(in) && before)
		return check_failed(in->arena, COND_KEY_COMPROMISED, REASON_PRIVATE_KEY_IS_PUBLIC,
			PATIENCE_NONE, "%s", json_get_str(before, "message"));
	return CHECK_NONE;
}

static bool contract_trusts_default(const struct contract *c)
{
	for (size_t i = 0; c && i < c->n_issuers; i++)
		if (str_eq(c->issuers[i].security, DEFAULT_SECURITY))
			return true;
	return false;
}

/* Returns whether the names include the default Security, which WSO2's documents call "default". */
static bool names_have_default(const struct toolkit_names *names)
{
	for (size_t i = 0; i < names->n; i++)
		if (str_eq(names->at[i], "default") || str_eq(names->at[i], DEFAULT_SECURITY))
			return true;
	return false;
}

/* Checks only APIs with spec.backends. A document with its own backends was written for this
 * gateway, and may rely on the default. */
struct check securities_default_check(const struct inputs *in, const struct contract *contract)
{
	if (!json_get(in->api.settings, "backends") || api_names_securities(in) ||
		!contract_trusts_default(contract) || names_have_default(&in->scan.schemes) ||
		names_have_default(&in->scan.optional) || names_have_default(&in->scan.securities))
		return CHECK_NONE;
	return check_failed(in->arena, COND_DEFAULT_SECURITY, REASON_SECURITY_NOT_SET,
		PATIENCE_NONE,
		"spec.security is not set, so tokens of the default Security are accepted; "
		"set it to your Security, or to [" DEFAULT_SECURITY "] to confirm this");
}

static const struct json *bound_schemes(const struct inputs *in)
{
	return json_path(in->world->root, "status", "boundSchemes", NULL);
}

/* Returns whether status.boundSchemes records that the document's security scheme has had its own
 * Security. Deleting that Security is then an error, rather than a switch to the default
 * Security. */
static bool scheme_is_bound(const struct inputs *in, const char *name)
{
	return json_has_str(bound_schemes(in), name);
}

/* Adds to `bound` each scheme that has a Security of its name, or has had one. */
static void schemes_bind(
	const struct inputs *in, const struct toolkit_names *names, struct vec *bound)
{
	for (size_t i = 0; i < names->n; i++)
		if (scheme_is_bound(in, names->at[i]) || find_policy(in, names->at[i]))
			vec_add(in->arena, bound, arena_dup(in->arena, names->at[i]));
}

void securities_record(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	struct json *bound = json_dup(p->arena, bound_schemes(in));
	struct vec names = { 0 };

	if (in->scanned && in->scan.diagnostics.errors == 0 && !in->rollback.entry) {
		schemes_bind(in, &in->scan.schemes, &names);
		schemes_bind(in, &in->scan.optional, &names);
		bound = json_of_texts(p->arena, &names);
	}
	if (json_len(bound) > 0)
		json_set(p->arena, p->status, "boundSchemes", bound);
}

static bool own_default_was_used(const struct inputs *in)
{
	const struct world *w = in->world;
	const struct json *secret =
		world_get(w, KIND_SECRET, in->ns, names_deny_lists(w->arena, in->name));

	return secret ? meta_annotation(secret, ANNOTATION_OWN_DEFAULT) != NULL
		      : json_get_bool(json_get(w->root, "status"), STATUS_OWN_DEFAULT, false);
}

/* Reports a default Security that is closed on the API's SharedGateway, whose members share one
 * file for it. This also keeps an API with its own pods from moving there. */
static void shared_default_check(struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	const char *member = gateway ? gateways_state(in, gateway).default_closed_by : NULL;

	if (member && !securities_has_own_default(in))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECURITY_NOT_FOUND,
			"SharedGateway \"%s\" refuses all tokens of Security \"" DEFAULT_SECURITY
			"\", because its member \"%s\" still uses the one that was deleted from namespace \"%s\"; follow the advice in the status of that API, or name another Security",
			gateway, member, in->ns);
}

/* Returns whether the API names the default Security, or gets it because it names none. */
static bool api_uses_default(const struct inputs *in, bool uses_implicitly)
{
	return (uses_implicitly && str_eq(securities_default(in), DEFAULT_SECURITY)) ||
	       toolkit_names_contain(&in->scan.securities, DEFAULT_SECURITY);
}

void securities_read(struct inputs *in)
{
	const struct world *w = in->world;
	const struct toolkit_scan *s = &in->scan;

	in->had_own_default = own_default_was_used(in);
	in->securities = arena_alloc(
		w->arena, (s->securities.n + s->schemes.n + 1) * sizeof(*in->securities));
	/* Each of these names needs a Security, unless it is optional. The default Security stands
	 * in for an optional one that is missing. */
	for (size_t i = 0; i < s->securities.n; i++) {
		const char *name = s->securities.at[i];
		const bool is_optional =
			toolkit_names_contain(&s->optional, name) && !scheme_is_bound(in, name);

		read_security(w, in, name, !is_optional);
	}
	/* A scheme that the document declares needs a Security only if it has had one. */
	for (size_t i = 0; i < s->schemes.n; i++)
		read_security(w, in, s->schemes.at[i], scheme_is_bound(in, s->schemes.at[i]));
	const bool uses_default = toolkit_uses_default(s, in->securities, in->n_securities);

	/* An unused default is still read if it exists, because the stages of running pods have it.
	 */
	if (uses_default || s->needs_default_security)
		read_security(w, in, securities_default(in), uses_default);
	if (api_uses_default(in, uses_default))
		shared_default_check(in);
	if (!in->no_credentials)
		return;
	for (size_t i = 0; i < in->n_securities; i++)
		if (security_has_secrets(&in->securities[i]))
			inputs_withhold(in, "Security", in->securities[i].name);
}

void securities_need_policy(const struct inputs *in, struct needs *n, const char *name)
{
	const struct world *w = in->world;
	const char *secret = policy_secret(w, name);

	if (api_policy_object(name)) {
		need_input(n, KIND_SECRET, w->system_ns, secret);
		return;
	}
	need_input(n, KIND_SECRET, in->ns, secret);
	if (str_eq(name, DEFAULT_SECURITY))
		need_input(n, KIND_SECRET, w->system_ns, secret);
	/* If the Secret was looked up and is missing, read the Security itself. That distinguishes
	 * a missing Security from a broken one, which the default must not replace. */
	if (world_find(w, KIND_SECRET, in->ns, secret) &&
		!world_get(w, KIND_SECRET, in->ns, secret))
		need_input(n, KIND_SECURITY, in->ns, name);
}

void securities_need(const struct inputs *in, struct needs *n)
{
	for (size_t i = 0; i < in->scan.securities.n; i++)
		securities_need_policy(in, n, in->scan.securities.at[i]);
	for (size_t i = 0; i < in->scan.schemes.n; i++)
		securities_need_policy(in, n, in->scan.schemes.at[i]);
	if (in->scan.needs_default_security || in->scan.optional.n > 0)
		securities_need_policy(in, n, securities_default(in));
	if (in->scan.default_security)
		need_input(n, KIND_SECURITY, in->ns, DEFAULT_SECURITY);
}
