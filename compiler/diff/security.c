/* Checks that callers of an old operation can use the new ("fresh") one with the same credentials.
 * Requiring more breaks them, and is an error. Requiring less gets a warning, because it may be an
 * accident. An "entry" is one alternative of a `security` list, and a struct model_name is one
 * scheme in it. */
#include "compiler/diff/security.h"

#include "compiler/compile/requirement.h"
#include "compiler/guard/security_order.h"
#include "compiler/guard/table.h"
#include "compiler/openapi/cors.h"
#include "compiler/openapi/reference.h"
#include "compiler/setting/respond.h"
#include "compiler/setting/security.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const struct toolkit_security *security_named(
	struct arena *a, const struct toolkit_inputs *in, const struct model_name *n)
{
	return security_find(in, scheme_object_name(a, n->name));
}

/* One scheme or Security of an operation. */
struct accepted_name {
	const struct model_operation *op;
	const struct model_name *name;
};

static bool location_is_accepted(
	struct arena *a, struct accepted_name by, const struct model_name *scheme)
{
	const struct key_location k = security_key_location(a, scheme);

	vec_foreach (const struct model_name *, further, &by.op->key_locations)
		if (key_locations_are_equal(k, security_key_location(a, further)))
			return true;
	return key_locations_are_equal(k, security_key_location(a, by.name));
}

/* Returns whether y accepts an API key in every location in which x does. */
static bool locations_are_kept(struct accepted_name x, struct accepted_name y)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	vec_foreach (const struct model_name *, further, &x.op->key_locations)
		if (!location_is_accepted(a, y, further))
			return false;
	return location_is_accepted(a, y, x.name);
}

/* Returns whether a scheme still takes the same type of credentials in the same location. x is its
 * old version, and y the new one. */
static bool name_is_kept(struct diff *d, struct accepted_name x, struct accepted_name y)
{
	const struct toolkit_security *old = security_named(d->a, d->before, x.name);
	const struct toolkit_security *fresh = security_named(d->a, d->after, y.name);

	if (old && fresh && !str_eq(old->type, fresh->type))
		return false;
	/* Unless the API names the Securities, the documents' declarations decide. */
	if (!model_securities(d->old_model, x.op) && !model_securities(d->fresh_model, y.op))
		return str_eq(x.name->scheme, y.name->scheme) && x.name->in == y.name->in &&
		       str_eq(x.name->place_name, y.name->place_name);
	/* A changed header or query parameter matters only if the Security accepts API keys. If the
	 * Security is unknown, assume that it does if the old scheme named such a location. */
	const bool takes_keys =
		fresh ? security_is_key(fresh) : x.name->place_name || x.op->key_locations.n > 0;

	return !takes_keys || (diff_spend(d, x.op->key_locations.n * y.op->key_locations.n) &&
				      locations_are_kept(x, y));
}

static bool names_are_kept(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (!diff_spend(d, old->security->names.n * fresh->security->names.n))
		return false;
	vec_foreach (const struct model_name *, x, &old->security->names)
		vec_foreach (const struct model_name *, y, &fresh->security->names)
			if (str_eq(x->name, y->name) &&
				!name_is_kept(d, (struct accepted_name){ old, x },
					(struct accepted_name){ fresh, y }))
				return false;
	return true;
}

/* Returns the effective `security` in OpenAPI's form: [{name: [scope]}]. */
static const struct json *entries_of(struct arena *a, const struct model_operation *op)
{
	struct json *list = json_array(a), *entry = NULL;
	size_t number = 0; /* entries are numbered from 1 */

	if (!op->security)
		return NULL;
	vec_foreach (const struct model_name *, n, &op->security->names) {
		if (n->entry != number) {
			number = n->entry;
			entry = json_object(a);
			json_add(list, entry);
		}
		json_set(a, entry, n->name,
			op->required_scopes ? json_array(a) : json_of_texts(a, &n->scopes));
	}
	return list;
}

/* Returns the scopes that a rule or x-scope sets instead of those in `security`, as JSON text. */
static const char *overriding_scopes(struct arena *a, const struct model_operation *op)
{
	return op->required_scopes || json_get(op->place.at, "x-scope")
		       ? json_text(a, json_of_texts(a, op->scopes))
		       : "[]";
}

static const struct json *security_types_get(
	const struct reader *r, const struct model_operation *op)
{
	static const char key[] = "x-wso2-application-security";
	const bool is_own = json_get(op->place.at, key) || json_get(op->place.at, "security");

	return json_path(is_own ? op->place.at : r->root, key, "security-types", NULL);
}

static const char *type_normalize(const struct json *type)
{
	return str_eq(json_str(type), "jwt") ? "oauth2" : json_str(type);
}

/* Returns whether security-types still has all its types. The list must name the type of every
 * Security, so a removed type is no longer accepted. */
static bool types_are_kept(struct diff *d, const struct json *old, const struct json *fresh)
{
	if (json_len(fresh) == 0)
		return true; /* without a list, no type is excluded */
	if (!diff_spend(d, json_len(old) * json_len(fresh)))
		return false;
	json_foreach (x, old) {
		bool is_listed = false;

		json_foreach (y, fresh)
			is_listed |= str_eq(type_normalize(x), type_normalize(y));
		if (!is_listed)
			return false;
	}
	return true;
}

/* Returns whether all credentials that the old operation accepted still work. */
static bool security_is_kept(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct json *before = entries_of(d->a, old), *after = entries_of(d->a, fresh);

	if (!model_checks_credentials(old) || (fresh->secured && !old->secured))
		return false;
	json_foreach (entry, before)
		if (!diff_list_find(d, after, entry))
			return false;
	if (before && after && !names_are_kept(d, old, fresh))
		return false;
	if (!model_securities(d->fresh_model, fresh) &&
		!types_are_kept(
			d, security_types_get(d->old, old), security_types_get(d->fresh, fresh)))
		return false;
	/* A client certificate was enough, but now credentials are needed. */
	if (old->optional && fresh->secured && !fresh->optional)
		return false;
	/* Named schemes have replaced the default Security. */
	if (json_len(before) == 0 && json_len(after) > 0)
		return false;
	if (!str_eq(overriding_scopes(d->a, old), overriding_scopes(d->a, fresh)))
		return false;
	/* "Any scope" must not become "all scopes", which differs only for two or more. */
	return old->contract.all_scopes || !fresh->contract.all_scopes || fresh->scopes->n < 2;
}

/* Returns whether an OAuth flow still has its URLs. In Swagger 2 the scheme itself is the flow. */
static bool flow_is_kept(const struct json *old, const struct json *fresh)
{
	static const char *const keys[] = { "flow", "authorizationUrl", "tokenUrl", "refreshUrl",
		"openIdConnectUrl" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (json_get(old, keys[i]) &&
			!json_equal(json_get(old, keys[i]), json_get(fresh, keys[i])))
			return false;
	return fresh != NULL;
}

static void flows_compare(struct diff *d, const char *name)
{
	const struct json *old = security_scheme_declared(d->old, name).at;
	const struct place fresh = security_scheme_declared(d->fresh, name);

	if (!old || !fresh.at || d->old->swagger2 != d->fresh->swagger2)
		return;
	if (!flow_is_kept(old, fresh.at))
		reader_refuse(
			d->fresh, "SecurityChanged", fresh, "has another flow or URL for tokens");
	json_foreach (flow, json_get(old, "flows"))
		if (json_key(flow) && diff_spend(d, json_len(fresh.at)) &&
			!flow_is_kept(flow, reference_get(d->fresh, json_get(fresh.at, "flows"),
						    json_key(flow))))
			reader_refuse(d->fresh, "SecurityChanged", fresh,
				"has lost or changed flows.%.64s, by which callers get tokens",
				json_key(flow));
}

/* Compares the schemes of a `security` list, except those that are in the set `compared`. */
static void schemes_compare(struct diff *d, const struct json *list, struct map *compared)
{
	json_foreach (entry, list)
		json_foreach (scheme, entry) {
			if (!diff_spend(d, STEPS_PER_LOOKUP))
				return;
			if (!json_is_object(entry) || map_get(compared, span_of(json_key(scheme))))
				continue;
			map_set(d->a, compared, span_of(json_key(scheme)), d);
			flows_compare(d, json_key(scheme));
		}
}

void diff_schemes(struct diff *d, const struct model *old)
{
	struct map compared = { 0 };

	vec_foreach (const struct model_path *, path, &old->paths)
		vec_foreach (const struct model_operation *, op, &path->operations)
			if (op->security)
				schemes_compare(d, op->security->place.at, &compared);
}

static bool sign_in_is_needed(const struct model *m, const struct model_operation *op)
{
	const enum sign_in use = op->contract.sign_in;

	return use == SIGN_IN_REQUIRED ||
	       (use == SIGN_IN_UNSET && api_uses_forward_auth(&m->contract));
}

/* A changed service has its own warning, so only a changed signIn is reported here. */
static void sign_in_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const bool was_needed = sign_in_is_needed(d->old_model, old);
	const bool is_needed = sign_in_is_needed(d->fresh_model, fresh);

	if (old->contract.sign_in == fresh->contract.sign_in)
		return;
	if (is_needed && !was_needed)
		reader_refuse(d->fresh, "SecurityChanged", fresh->place, "needs a sign-in now");
	if (fresh->contract.sign_in != SIGN_IN_REQUIRED && was_needed)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"no longer requires a sign-in; check who may call it");
	else if (is_needed && old->secured && !fresh->secured)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"a sign-in is enough now; check that all users may call it");
}

/* Returns the types of credentials that are known to be enough for the list, which may be NULL. */
static unsigned int sufficient_types(
	struct arena *a, const struct toolkit_inputs *in, const struct model_security *list)
{
	unsigned int types = 0;

	if (!list)
		return 0;
	vec_foreach (const struct model_name *, n, &list->names) {
		const struct toolkit_security *s = security_of_name(a, in, n);

		if (security_name_is_alone(list, n_i))
			types |= s ? security_credential_type(s) : scheme_credential_type(n);
	}
	return types;
}

/* Returns whether the operation has lost a binding, unless its author has edited its rule. */
static bool binding_is_lost(const struct diff *d, const struct model_operation *old,
	const struct model_operation *fresh)
{
	if (fresh->securities && !(old->securities && json_equal(old->securities->place.at,
							      fresh->securities->place.at)))
		return false;
	return old->secured && fresh->secured && model_securities(d->fresh_model, fresh) &&
	       security_binding_is_lost(d->old_model, old, fresh);
}

/* Returns whether a further kind of credential is enough now. A further issuer is routine, unless a
 * rule names the Securities of the operation, before or after the change. */
static bool credentials_are_widened(const struct diff *d, const struct model_operation *old,
	const struct model_operation *fresh)
{
	if (security_implies(fresh, old, SECURITY_SCHEMES))
		return false;
	return old->securities || fresh->securities ||
	       (sufficient_types(d->a, d->after, fresh->security) &
		       ~sufficient_types(d->a, d->before, old->security));
}

void diff_security(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	sign_in_compare(d, old, fresh);
	if (binding_is_lost(d, old, fresh)) {
		reader_refuse(d->fresh, "GuardDropped", fresh->place,
			"would admit callers of a listed Security whom the old document kept out; "
			"keep its `security`, or accept the change with a rule that sets security for \"%s %.200s\"",
			operation_method(fresh), fresh->template);
		return;
	}
	/* The claims are compared in both directions: first to find callers who lose access, and
	 * last to find callers who gain it. */
	if (fresh->secured && !security_is_kept(d, old, fresh))
		reader_refuse(d->fresh, "SecurityChanged", fresh->place, "needs %s",
			old->secured ? "other credentials or scopes"
				     : "credentials now, but needed none before");
	else if (fresh->contract.identifies_callers && !security_is_kept(d, old, fresh))
		reader_refuse(d->fresh, "SecurityChanged", fresh->place,
			"admits guests, but refuses credentials that passed before");
	else if (!claim_rules_imply(&old->contract.claims, &fresh->contract.claims))
		reader_refuse(d->fresh, "SecurityChanged", fresh->place,
			"needs another claim, or accepts fewer of a claim's values");
	else if (old->secured && !fresh->secured)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"needs no credentials any more; check that everybody may call it");
	else if (fresh->optional && !old->optional)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"a client certificate is enough now; check that its holders may call it");
	else if (!claim_rules_imply(&fresh->contract.claims, &old->contract.claims))
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"accepts callers with other claims now; check that they may call it");
	else if (fresh->secured && credentials_are_widened(d, old, fresh))
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"accepts further credentials now; check that their holders may call it");
}

void diff_new_head(
	struct diff *d, const struct model_operation *get, const struct model_operation *head)
{
	const struct guard_pair pair = { d->old_model, d->fresh_model, get, head,
		&d->after->settings };
	const struct guard *g = guard_find_weakened(&pair);

	if (!get->is_hidden)
		diff_security(d, get, head);
	if (g)
		reader_warn(d->fresh, "OperationOpened", head->place,
			"lacks %s of GET %.200s, which has served its calls so far; give both the same guards",
			g->find_lacking(&pair), get->template);
}

/* Returns whether `ranges` admit every address that can call the operation. */
static bool ranges_admit_callers(
	const struct source_ranges *ranges, const struct model *m, const struct model_operation *op)
{
	return source_ranges_contain(ranges, op->contract.source_ranges) ||
	       source_ranges_contain(ranges, m->contract.source_ranges);
}

void diff_operation_ranges(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (!ranges_admit_callers(fresh->contract.source_ranges, d->old_model, old))
		reader_refuse(d->fresh, "SourceRangesNarrowed", fresh->place,
			"some addresses that could call it get 403 now");
	if (!ranges_admit_callers(old->contract.source_ranges, d->fresh_model, fresh))
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"more addresses can call it; check that they may");
}

void diff_fixed_response(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct contract_example *was = old->contract.fixed_response;
	const struct contract_example *now = fresh->contract.fixed_response;

	if (now && !was)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"gets a fixed response with status %u now, instead of the backend's",
			now->status);
	else if (was && !now)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"has no fixed response any more; check that calls may reach the backend");
	else if (now &&
		 !diff_literals_are_equal(d, setting_place(d->old_model, old, EXTENSION_RESPOND).at,
			 setting_place(d->fresh_model, fresh, EXTENSION_RESPOND).at))
		reader_warn(d->fresh, "BehaviorChanged",
			setting_place(d->fresh_model, fresh, EXTENSION_RESPOND),
			"changed; check that callers can cope with it");
}

static void header_add(struct arena *a, struct vec *headers, const char *name)
{
	if (name && headers->n < CONTRACT_MAX_CORS && !vec_has_str(headers, name))
		vec_add(a, headers, arena_dup(a, name));
}

/* Adds the further headers in which the operation accepts an API key. */
static void key_headers_add(struct arena *a, const struct toolkit_inputs *in,
	const struct model_operation *op, struct vec *headers)
{
	bool takes_keys = false;

	if (op->key_locations.n == 0)
		return;
	vec_foreach (const struct model_name *, n, &op->security->names)
		takes_keys |= security_is_key(security_named(a, in, n));
	vec_foreach (const struct model_name *, scheme, &op->key_locations)
		if (takes_keys && scheme->in == KEY_IN_HEADER)
			header_add(a, headers, scheme->place_name);
}

void diff_complete_cors(struct arena *a, const struct toolkit_inputs *in, struct model *m)
{
	const struct vec lists = model_security_lists(a, m, true);
	struct vec headers = { 0 };

	header_add(a, &headers, m->contract.auth_header);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			key_headers_add(a, in, op, &headers);
	vec_foreach (const struct model_security *, list, &lists)
		vec_foreach (const struct model_name *, n, &list->names) {
			const struct toolkit_security *s = security_named(a, in, n);
			const bool is_key = s ? security_is_key(s) : str_eq(n->scheme, "apiKey");

			if (is_key && str_empty(n->place_name))
				header_add(a, &headers, "api_key");
			else if (is_key && n->in == KEY_IN_HEADER)
				header_add(a, &headers, n->place_name);
		}
	vec_foreach (const char *, header, &headers)
		cors_allow_credentials_in(m, header);
}
