#include "cli/manifests/declared.h"

#include "api-svc/image/build.h"
#include "api-svc/image/history.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_issuer.h"
#include "api-svc/inputs/securities.h"
#include "compiler/bundle.h"
#include "compiler/compile/defaults.h"
#include "compiler/compile/requirement.h"
#include "lib/api/apipolicy.h"
#include "lib/api/limit/policies.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define PLACEHOLDER_URL "https://unknown.invalid"

static void security_add(struct arena *a, struct toolkit_security s, struct toolkit_inputs *to)
{
	struct toolkit_security *all = arena_alloc(a, (to->n_securities + 1) * sizeof(*all));

	for (size_t i = 0; i < to->n_securities; i++)
		all[i] = to->securities[i];
	all[to->n_securities++] = s;
	to->securities = all;
}

static bool security_uses_soap(const struct security *s)
{
	return s->type == SECURITY_OAUTH && s->entries.n > 0 &&
	       security_entry_uses_soap(s->entries.at[0]);
}

const struct json *declared_security(const struct cluster *c, const char *ns, const char *name)
{
	/* A Security that an APIPolicy names is in the operator's namespace. */
	const struct json *object = cluster_get(
		c, api_policy_object(name)
			   ? (struct ref){ KIND_SECURITY, c->system_ns, api_policy_object(name) }
			   : (struct ref){ KIND_SECURITY, ns, name });

	if (!object && str_eq(name, DEFAULT_SECURITY))
		object = cluster_get(c, (struct ref){ KIND_SECURITY, c->system_ns, name });
	return object;
}

static struct toolkit_issuer issuer_of_entry(
	const struct inputs *in, const char *name, const struct security_entry *e)
{
	struct toolkit_issuer issuer = { .issuer = e->issuer,
		.audience = securities_audience(in, name, e->audience),
		.claims = e->claims };

	if (e->shared_key && e->shared_key->secret && e->shared_key->entry) {
		issuer.shared_key = shared_key_name(in->arena, e->shared_key);
		return issuer;
	}
	issuer.issuer = e->issuer ? e->issuer : PLACEHOLDER_URL;
	issuer.jwks_url = PLACEHOLDER_URL;
	return issuer;
}

/* Adds the Security `name` to the compiler's inputs, if it exists. Its Secrets may be missing, so
 * a placeholder URL replaces its keys and endpoints. */
static void security_add_from_spec(const struct cluster *c, const struct inputs *in,
	const char *name, struct toolkit_inputs *to)
{
	const struct json *object = declared_security(c, in->ns, name);
	const struct toolkit_security *compiled =
		security_find(&(struct toolkit_inputs){ .securities = in->securities,
				      .n_securities = in->n_securities },
			name);
	struct toolkit_security ret = { .name = name, .endpoint = PLACEHOLDER_URL };
	struct toolkit_issuer *issuers;

	if (!object || security_find(to, name))
		return;
	const struct security *s = cluster_decode_security(c, object);

	ret.type = security_type_name(s->type);
	ret.is_own_default = securities_is_own_default(in, name, ref_of(object).ns);
	ret.has_consumers = s->consumers.valid != NULL;
	ret.deny = s->deny;
	ret.scope_sets = compiled ? compiled->scope_sets : NULL;
	ret.plans = consumers_plans(in->arena, s->consumers.valid);
	if (security_uses_soap(s))
		ret.endpoint = PLACEHOLDER_URL SECURITY_SOAP_PATH;
	ret.issuers = issuers = arena_alloc(in->arena, (s->entries.n + 1) * sizeof(*issuers));
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (s->type == SECURITY_JWT)
			issuers[ret.n_issuers++] = issuer_of_entry(in, name, e);
	/* The default Security may list no issuer, and trust only the portal. A placeholder takes
	 * the place of the portal's issuer. */
	if (s->type == SECURITY_JWT && ret.n_issuers == 0)
		issuers[ret.n_issuers++] = (struct toolkit_issuer){ .issuer = PLACEHOLDER_URL };
	security_add(in->arena, ret, to);
}

const char *declared_error(const struct inputs *in)
{
	/* If the documents could not be scanned, any problem explains why. Otherwise only an
	 * invalid APIPolicy counts, because missing objects can be replaced by placeholders. */
	vec_foreach (const struct problem *, p, &in->problems)
		if (!in->scanned || str_eq(p->reason, REASON_INVALID_API_POLICY))
			return p->message;
	return in->scanned ? NULL : findings_fatal_text(&in->findings);
}

struct toolkit_inputs declared_inputs(const struct cluster *c, const struct inputs *in)
{
	struct toolkit_inputs ret = build_inputs(in);

	if (!in->scanned)
		ret.n_documents = 0;
	/* defaults_settle reads ret.fields, and returns them without the defaults that conflict. */
	ret.fields = in->api.settings;
	ret.fields = defaults_settle(in->arena, &ret, &(struct vec){ 0 });
	/* Rebuild the list of Securities from their specs, because api-svc's list needs Secrets. */
	ret.n_securities = 0;
	for (size_t i = 0; i < in->scan.securities.n; i++)
		security_add_from_spec(c, in, in->scan.securities.at[i], &ret);
	for (size_t i = 0; i < in->scan.schemes.n; i++)
		security_add_from_spec(c, in, in->scan.schemes.at[i], &ret);
	security_add_from_spec(c, in, ret.settings.default_security, &ret);
	/* If any ConfigMap with hooks is missing, pass no scripts at all. */
	vec_foreach (const char *, map, &in->api.hooks)
		if (!world_get(in->world, KIND_CONFIG_MAP, in->ns, map)) {
			ret.scripts = NULL;
			ret.n_scripts = 0;
		}
	return ret;
}

struct toolkit_inputs declared_read(const struct cluster *c, struct ref api)
{
	struct inputs *in = arena_alloc(c->arena, sizeof(*in));

	cluster_read_api(c, api, in);
	return declared_inputs(c, in);
}

/* If the inputs lack the Security `name`, adds a placeholder of type JWT, and lists the name in
 * `missing`. */
static void security_add_placeholder(
	struct arena *a, const char *name, struct toolkit_inputs *to, struct json *missing)
{
	static const struct toolkit_issuer issuer = { .issuer = PLACEHOLDER_URL };

	if (security_find(to, name))
		return;
	security_add(a,
		(struct toolkit_security){ name, security_type_name(SECURITY_JWT),
			.issuers = &issuer, .n_issuers = 1 },
		to);
	json_add_str(a, missing, arena_printf(a, "Security %s", name));
}

void declared_complete(const struct inputs *in, struct toolkit_inputs *to, struct json *missing)
{
	struct arena *a = in->arena;
	const struct toolkit_scan *scan = &in->scan;
	struct toolkit_endpoint_ref *endpoints =
		arena_alloc(a, (scan->endpoints.n + 1) * sizeof(*endpoints));
	struct policies *limits = arena_alloc(a, sizeof(*limits));

	/* An optional Security needs no placeholder, because the default Security replaces it. */
	for (size_t i = 0; i < scan->securities.n; i++)
		if (!toolkit_names_contain(&scan->optional, scan->securities.at[i]))
			security_add_placeholder(a, scan->securities.at[i], to, missing);
	if (toolkit_uses_default(scan, to->securities, to->n_securities))
		security_add_placeholder(a, to->settings.default_security, to, missing);
	for (size_t i = 0; i < scan->endpoints.n; i++) {
		const char *name = scan->endpoints.at[i];
		size_t k = 0;

		/* Find the TargetEndpoint. A missing one gets a placeholder URL. */
		while (k < in->n_endpoints && !str_eq(in->endpoints[k].name, name))
			k++;
		endpoints[i] = (struct toolkit_endpoint_ref){ name,
			k < in->n_endpoints ? in->endpoints[k].url
					    : arena_printf(a, "http://%s", name) };
		if (k == in->n_endpoints)
			json_add_str(a, missing, arena_printf(a, "TargetEndpoint %s", name));
	}
	to->endpoints = endpoints;
	to->n_endpoints = scan->endpoints.n;
	policies_complete(a, in->policies, limits);
	for (size_t i = 0; i < scan->tiers.n; i++) {
		const char *name = scan->tiers.at[i];

		if (policies_get(limits, POLICY_RESOURCE, name))
			continue;
		/* A missing RateLimiting gets a placeholder of one call per minute. */
		policies_put(a, limits, POLICY_RESOURCE,
			&(struct policy){ name, 1, 1, .time_unit = "min" });
		json_add_str(a, missing, arena_printf(a, "RateLimiting %s", name));
	}
	to->policies = limits;
}

const char *declared_refusal(const struct cluster *c, struct ref api, const char **ret_warnings)
{
	struct toolkit_diagnostics found = { 0 };
	struct inputs in;

	cluster_read_api(c, api, &in);
	*ret_warnings = history_warnings(&in);
	if (in.scan.diagnostics.errors > 0)
		return diagnostics_errors(c->arena, &in.scan.diagnostics);
	if (!in.scanned)
		return declared_error(&in);
	struct toolkit_inputs declared = declared_inputs(c, &in);
	struct json *missing = json_array(c->arena);

	declared_complete(&in, &declared, missing);
	/* The operator would roll these documents out, and the calls of that tier would fail. */
	json_foreach (object, missing)
		if (str_starts(json_str(object), "RateLimiting "))
			return arena_printf(c->arena,
				"there is no %.100s of type advance, so calls would get status 500; create it first",
				json_str(object));
	return toolkit_compile(c->arena, &declared, &found) ? NULL
							    : diagnostics_errors(c->arena, &found);
}

bool declared_is_default(const struct cluster *c, const struct json *security)
{
	return ref_eq(
		ref_of(security), (struct ref){ KIND_SECURITY, c->system_ns, DEFAULT_SECURITY });
}

bool declared_names_portal(const struct inputs *in, const struct security_entry *e)
{
	const char *const urls[] = { e->issuer, e->jwks_url, e->endpoint, e->introspection_url };

	for (size_t i = 0; i < ARRAY_LEN(urls); i++)
		if (portal_has_url(portal_issuer_get(in), urls[i]))
			return true;
	return false;
}

static bool security_accepts_portal(
	const struct cluster *c, const struct inputs *in, const char *name)
{
	const struct json *object = declared_security(c, in->ns, name);

	if (!object)
		return str_eq(name, DEFAULT_SECURITY) ||
		       str_eq(api_policy_object(name), DEFAULT_SECURITY);
	const struct security *s = cluster_decode_security(c, object);

	vec_foreach (const struct security_entry *, e, &s->entries)
		if (s->type != SECURITY_APIKEY && declared_names_portal(in, e))
			return true;
	return s->type == SECURITY_JWT && declared_is_default(c, object);
}

struct json *declared_portal_securities(
	const struct cluster *c, const struct inputs *in, const struct toolkit_inputs *declared)
{
	struct json *names = json_array(in->arena);

	for (size_t i = 0; i < declared->n_securities; i++)
		if (security_accepts_portal(c, in, declared->securities[i].name))
			json_add_str(in->arena, names, declared->securities[i].name);
	return names;
}
