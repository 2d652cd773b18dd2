/* Merges the settings of APIPolicies into a model, which is one parsed OpenAPI document.
 *
 * Each setting is described by a row of the settings table (struct setting_row). It is merged for
 * the document's root, and again for each operation that has its own value. Every difference that a
 * policy makes is recorded as a "change", which users can see.
 *
 * A policy in report mode has no effect. To find what it would change, the merge is repeated with
 * that policy as the `trial`, which counts as enforced. */
#include "compiler/policy/apply.h"

#include <strings.h>

#include "compiler/openapi/cors.h"
#include "compiler/policy/attached.h"
#include "compiler/policy/displaced.h"
#include "compiler/setting/authorization.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	/* The first version of the gateway's settings format (the "stage") in which a policy can
	 * name objects, and an API's value can replace a default as a whole. */
	EXTENDED_POLICIES_VERSION = 4,
	SECOND_SERVICE_VERSION = 7, /* older gateways would drop the API's own service */
	MAX_COMPARED_CHANGES = 256, /* limits the search for duplicates across documents */
};

/* Returns the policy whose service is asked before the API's own, or NULL. */
static const struct model_policy *preceding_policy(
	struct model *m, const struct model_policy *trial)
{
	const struct model_policy *p = policy_find_override(m, trial, "authorization");

	return p && authentication_is_kept(
			    policy_own_service(m), json_get(p->overrides, "authorization"))
		       ? p
		       : NULL;
}

/* One setting of the root or of an operation, while policies are applied to it. */
struct subject {
	struct model *m;
	const struct model_operation *op; /* NULL for the root */
	const struct setting_row *row;
	const char *path;    /* names the setting in recorded changes; if NULL, none are recorded */
	struct place source; /* the API's own source of the setting */
};

static void changes_add(const struct subject *s, const struct model_policy *p,
	const struct json *before, const struct json *after)
{
	struct vec differences = { 0 };

	policy_differences(s->m->reader.a, s->path, before, after, &differences);
	vec_foreach (const struct policy_difference *, d, &differences) {
		policy_add_change(s->m, p, d->text);
		if (d->is_loss && !p->is_report)
			reader_warn(&s->m->reader, "OverriddenByPolicy", s->source, IS_OVERRIDDEN,
				p->name, d->text);
	}
}

/* ---- merging ---- */

/* Copies a value with its scalars as strings, because a document may write a header's value as a
 * number. */
static struct json *scalars_as_text(struct reader *r, const struct json *v)
{
	struct json *copy;

	if (!json_is_object(v))
		return reader_text(r, v) ? json_string(r->a, reader_text(r, v)) : json_dup(r->a, v);
	copy = json_object(r->a);
	json_foreach (member, v)
		json_append(r->a, copy, json_key(member), scalars_as_text(r, member));
	return copy;
}

/* Converts a value from a document's extension to the form of the API's field, so that it can be
 * merged with a policy's value. */
static const struct json *origin_as_field(const struct subject *s, const struct setting_origin *o)
{
	if (!o->value || o->place.is_field)
		return o->value;
	if (str_eq(s->row->field, "cors"))
		return cors_as_field(&s->m->reader, o->place);
	return str_eq(s->row->field, "headers") ? scalars_as_text(&s->m->reader, o->value)
						: o->value;
}

/* Drops the response rules for Access-Control-Allow headers. They apply after CORS, and so could
 * undo a policy's override. */
static const struct json *headers_without_cors(struct arena *a, const struct json *headers)
{
	const struct json *rules = json_get(headers, "response");
	const struct vec names = policy_header_names(a, rules);
	struct json *copy = json_dup(a, headers);
	struct vec dropped = { 0 };

	vec_foreach (char *, name, &names)
		if (strncasecmp(name, "access-control-allow-", strlen("access-control-allow-")) ==
			0)
			vec_add(a, &dropped, name);
	if (dropped.n > 0)
		json_set(a, copy, "response", policy_headers_without(a, rules, &dropped));
	return copy;
}

/* Replaces the merged value, and records the difference as a change by policy p. */
static void merged_update(const struct subject *s, const struct model_policy *p,
	const struct json *after, struct merged *ret)
{
	if (s->path)
		changes_add(s, p, ret->value, after);
	ret->value = after;
}

/* Records the policy as a source and returns its value, or NULL if it has none. */
static const struct json *origin_add(
	const struct subject *s, const struct model_policy *p, bool is_default, struct merged *ret)
{
	const struct json *value = json_get(is_default ? p->defaults : p->overrides, s->row->field);
	struct setting_origin *o;

	if (!value)
		return NULL;
	/* Older gateways would merge even those members by key that do not apply here. */
	if (s->path && str_eq(s->row->field, "authorization"))
		authorization_raise_need(s->m->reader.a, value, &s->m->policy_need);
	o = arena_alloc(s->m->reader.a, sizeof(*o));
	*o = (struct setting_origin){ .value = value,
		.policy = p->name,
		.is_default = is_default || str_eq(p->pinned_default, s->row->field) };
	vec_add(s->m->reader.a, &ret->origins, o);
	return value;
}

/* Applies the policies' overrides on top of the API's own value, which is in ret->value. */
static void overrides_merge(
	const struct subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *cors_policy = policy_find_override(s->m, trial, "cors");
	const struct model_policy *p;
	const struct json *own, *overrides = NULL;
	const char *field = s->row->field;
	struct arena *a = s->m->reader.a;

	if (cors_policy && ret->value && str_eq(field, "headers"))
		merged_update(s, cors_policy, headers_without_cors(a, ret->value), ret);
	own = ret->value;
	if (str_eq(field, "authorization") && preceding_policy(s->m, trial))
		ret->value = NULL; /* the override adds a service, so the API loses nothing */
	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));) {
		const struct json *weaker = origin_add(s, p, false, ret);

		/* This policy yields to the overrides so far, and the API yields to all of them. */
		overrides = policy_merge_authors(a, field, weaker, overrides);
		merged_update(s, p, policy_merge_authors(a, field, own, overrides), ret);
	}
}

/* Fills in what ret->value lacks from the policies' defaults. A MERGE_WHOLE_DEFAULT setting takes a
 * default only if it has no value at all. */
static void defaults_merge(
	const struct subject *s, const struct model_policy *trial, struct merged *ret)
{
	struct arena *a = s->m->reader.a;
	const struct model_policy *p;

	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));) {
		const struct json *by_key = policy_merge_authors(
			a, s->row->field, origin_add(s, p, true, ret), ret->value);

		if (!ret->value || s->row->merge != MERGE_WHOLE_DEFAULT) {
			merged_update(s, p, by_key, ret);
			continue;
		}
		/* The default does not apply. Older gateways would merge it by key, so require a
		 * newer one if that makes a difference. */
		if (s->path && !json_equal(by_key, ret->value))
			stage_need_raise(&s->m->policy_need, EXTENDED_POLICIES_VERSION,
				arena_printf(a, "%s beside the default of APIPolicy \"%.253s\"",
					s->row->field, p->name));
	}
}

/* Takes the API's list, or else the strongest default, and adds the strongest override to it. */
static void lists_merge(
	const struct subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *adding = policy_find_override(s->m, trial, s->row->field), *p;
	const struct json *added = adding ? origin_add(s, adding, false, ret) : NULL;

	for (size_t i = s->m->policies.n; !ret->value && (p = policy_next(s->m, trial, &i));) {
		merged_update(s, p, origin_add(s, p, true, ret), ret);
		if (s->path)
			s->m->has_default_limits = json_first(ret->value) != NULL;
	}
	if (adding && json_first(added))
		merged_update(s, adding,
			policy_merge(s->m->reader.a, s->row->field, ret->value, added), ret);
}

/* Takes the template of the strongest source that sets errorBody or `errors`, because both choose
 * the format of errors. Otherwise, an API's template would undo an override of `errors`. */
static void error_body_merge(
	const struct subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *p;

	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));)
		if (json_get(p->overrides, "errorBody") || json_get(p->overrides, "errors")) {
			ret->origins = (struct vec){ 0 };
			merged_update(s, p, origin_add(s, p, false, ret), ret);
			return;
		}
	if (ret->value || setting_place(s->m, NULL, "x-apim-errors").at)
		return;
	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));)
		if (json_get(p->defaults, "errorBody") || json_get(p->defaults, "errors")) {
			merged_update(s, p, origin_add(s, p, true, ret), ret);
			return;
		}
}

static struct merged subject_merge(const struct subject *s, const struct model_policy *trial);

struct merged policy_merge_authorization(struct model *m, const struct model_policy *trial)
{
	const struct subject s = { m, .row = setting_row_get(m, "x-apim-authorization") };

	return subject_merge(&s, trial);
}

/* Keeps callers from sending the headers that a displaced authentication service would supply. */
static void displaced_headers_merge(
	const struct subject *s, const struct model_policy *trial, struct merged *ret)
{
	struct arena *a = s->m->reader.a;
	const struct merged authorization = policy_merge_authorization(s->m, trial);
	const struct json *rules =
		displaced_header_rules(a, authorization.value, &authorization.origins);
	const struct model_policy *cause = policy_find_override(s->m, trial, "authorization"), *p;
	const bool is_default = !cause;
	struct setting_origin *o;

	for (size_t i = s->m->policies.n; !cause && (p = policy_next(s->m, trial, &i));)
		if (json_get(p->defaults, "authorization"))
			cause = p;
	if (!rules || !cause)
		return;
	o = arena_alloc(a, sizeof(*o));
	*o = (struct setting_origin){
		.value = rules, .policy = cause->name, .is_default = is_default
	};
	vec_add(a, &ret->origins, o);
	merged_update(s, cause, policy_merge(a, "headers", rules, ret->value), ret);
}

/* Merges all sources of a setting. They are applied in order of decreasing precedence, so that a
 * later source never undoes a change that was already recorded. */
static struct merged subject_merge(const struct subject *s, const struct model_policy *trial)
{
	const struct vec own = setting_origins(s->m, s->op, s->row);
	struct arena *a = s->m->reader.a;
	struct merged ret = { 0 };

	vec_foreach (struct setting_origin *, o, &own) {
		o->value = origin_as_field(s, o);
		ret.value = policy_merge(a, s->row->field, o->value, ret.value);
	}
	if (str_eq(s->row->field, "errorBody")) {
		ret.origins = own;
		error_body_merge(s, trial, &ret);
		return ret;
	}
	/* An operation without its own value needs no override, because it inherits the root's. */
	if (s->row->merge != MERGE_ADDS && (!s->op || ret.value))
		overrides_merge(s, trial, &ret);
	vec_foreach (struct setting_origin *, o, &own)
		vec_add(a, &ret.origins, o);
	/* Defaults and added lists apply only at the root. */
	if (!s->op && s->row->merge == MERGE_ADDS)
		lists_merge(s, trial, &ret);
	else if (!s->op)
		defaults_merge(s, trial, &ret);
	if (!s->op && str_eq(s->row->field, "headers"))
		displaced_headers_merge(s, trial, &ret);
	return ret;
}

struct merged setting_merge(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	return subject_merge(&(struct subject){ m, op, .row = row }, NULL);
}

/* Reads a merged value into the model. Its parts were validated before, so any new error is a
 * conflict with the policies. */
static void value_read(struct model *m, struct model_operation *op, const struct setting_row *row,
	const struct json *value)
{
	const bool is_valid_so_far = m->reader.diagnostics->errors == 0;
	struct toolkit_diagnostics found = { 0 };
	struct reader r = m->reader;

	r.diagnostics = &found;
	r.is_after_policies = true;
	if (row->levels & SETTING_NAMES_OBJECTS)
		stage_need_raise(&m->need, EXTENDED_POLICIES_VERSION,
			arena_printf(r.a, "%s of an APIPolicy", row->field));
	/* An unknown member is an error in a field, but must remain a warning if it came from a
	 * document. So only CORS is read as a field: origin_as_field has removed its unknown
	 * members. */
	setting_read(row, &(struct setting){ &r, m, op,
				  { .path = arena_printf(r.a, "spec.%s", row->field),
					  .at = value,
					  .is_field = str_eq(row->field, "cors") } });
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		if (is_valid_so_far && d->severity == TOOLKIT_ERROR)
			reader_refuse(&m->reader, "PolicyConflict",
				(struct place){ .path = d->path, .is_field = true },
				"is not valid together with the APIPolicies: %s", d->message);
}

/* Applies the policies to one setting, and records what each policy in report mode would change. */
static void setting_apply_policies(struct model *m, struct model_operation *op,
	const struct setting_row *row, const char *path)
{
	const struct subject s = { m, op, row, path, setting_source(m, op, row) };
	const struct subject silent = { m, op, .row = row };
	const size_t before = m->changes.n;
	const struct json *value = subject_merge(&s, NULL).value;

	if (m->changes.n > before)
		value_read(m, op, row, value);
	vec_foreach (const struct model_policy *, p, &m->policies) {
		const bool adds_service =
			str_eq(row->field, "authorization") && preceding_policy(m, p) == p;

		if (p->is_report)
			changes_add(&s, p, adds_service ? NULL : value,
				subject_merge(&silent, p).value);
		if (adds_service)
			policy_add_change(
				m, p, "authorization: the API's own service is asked as well");
	}
}

/* Keeps the API's own forward service, as it would be without overrides, as its second service. */
static void own_service_keep(struct model *m)
{
	const struct subject s = { m, .row = setting_row_get(m, "x-apim-authorization") };
	struct merged own = { .value = policy_own_service(m) };

	defaults_merge(&s, NULL, &own);
	value_read(m, NULL, s.row, own.value);
	m->contract.second_authorization = m->contract.authorization;
	stage_need_raise(&m->policy_need, SECOND_SERVICE_VERSION,
		"asking the API's forward service in addition to an APIPolicy's");
}

/* Applies the policies to forwardToken. Only a policy can forward the tokens of a shared Security.
 * So its `forwardToken: true` is a change even for an API that has the same value. */
static void forward_token_apply_policies(struct model *m)
{
	const struct setting_row *row = setting_row_get(m, "x-apim-forward-token");
	const bool is_set_by_api = json_is_true(setting_own_value(m, NULL, row));
	const struct model_policy *p;
	const struct model_policy *deciding = policy_find_override(m, NULL, row->field);

	m->contract.forwards_by_default = !deciding && !is_set_by_api;
	/* Without an override, the strongest default decides. */
	for (size_t i = m->policies.n; !deciding && (p = policy_next(m, NULL, &i));) {
		if (!json_get_bool(p->defaults, row->field, true))
			return;
		if (json_get(p->defaults, row->field))
			deciding = p;
	}
	m->forwards_shared_tokens = deciding != NULL;
	if (deciding && is_set_by_api)
		policy_add_change(
			m, deciding, "forwardToken: includes the tokens of shared Securities");
}

void policy_apply_to_root(struct model *m)
{
	policies_attach(m);
	if (preceding_policy(m, NULL))
		own_service_keep(m);
	for (size_t i = 0; m->policies.n > 0 && i < m->n_settings; i++)
		if (m->settings[i].levels & SETTING_IN_POLICY)
			setting_apply_policies(m, NULL, &m->settings[i], m->settings[i].field);
	if (m->contract.forwards_token)
		forward_token_apply_policies(m);
}

/* ---- operations ---- */

/* Drops a default timeout or retry count if the backend has its own, because the document takes
 * precedence over defaults. */
static void default_drop_for_backend(
	struct model *m, struct model_operation *op, const struct setting_row *row)
{
	const struct contract_endpoint *e = op->production ? &op->production->contract : NULL;

	if (!e || setting_source(m, NULL, row).at)
		return;
	if (str_eq(row->field, "timeoutSeconds") && e->timeout_ms > 0)
		op->contract.timeout_ms = 0;
	if (str_eq(row->field, "retries") && e->retries > 0)
		op->contract.attempts = 0;
}

static void operation_apply_policies(
	struct model *m, struct model_operation *op, const struct setting_row *row)
{
	if (setting_source(m, op, row).at)
		setting_apply_policies(m, op, row,
			arena_printf(m->reader.a, "%s, %s", policy_route_text(m, op), row->field));
	else if (!policy_find_override(m, NULL, row->field))
		default_drop_for_backend(m, op, row);
}

void policy_apply_to_operation(struct model *m, struct model_operation *op)
{
	for (size_t i = 0; m->policies.n > 0 && i < m->n_settings; i++) {
		const struct setting_row *row = &m->settings[i];
		const bool applies_to_operations = row->levels & (1U << EXTENSION_AT_OPERATION);

		if ((row->levels & SETTING_IN_POLICY) && applies_to_operations)
			operation_apply_policies(m, op, row);
	}
	/* A client certificate must not bypass the policy's Security. */
	if (policy_find_override(m, NULL, "security"))
		op->optional = false;
}

/* ---- the default Security ---- */

/* Returns the strongest policy that sets a default Security, or NULL. */
static const struct model_policy *default_security_policy(
	const struct model *m, const struct model_policy *trial)
{
	const struct model_policy *p;

	for (size_t i = m->policies.n; (p = policy_next(m, trial, &i));)
		if (p->default_security)
			break;
	return p;
}

const char *policy_of_default_security(const struct model *m)
{
	const struct model_policy *p = default_security_policy(m, NULL);

	return p ? p->name : NULL;
}

const char *policy_apply_default_security(struct model *m)
{
	const struct model_policy *chosen = default_security_policy(m, NULL);

	/* Record a change for the chosen policy, and for each report-only policy that would be
	 * chosen if it were enforced. */
	vec_foreach (const struct model_policy *, p, &m->policies)
		if (default_security_policy(m, p) == p)
			policy_add_change(m, p,
				arena_printf(m->reader.a,
					"security: %s instead of the operator's default Security",
					p->default_security));
	return chosen ? chosen->default_security : NULL;
}

/* ---- hooks ---- */

static bool has_request_hook(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->hooks.request)
				return true;
	return m->hooks.request != NULL;
}

static struct vec request_headers_of(struct arena *a, const struct json *headers)
{
	return policy_header_names(a, json_get(headers, "request"));
}

void policy_lock_headers(struct model *m)
{
	struct header_rules *rules = m->contract.request_headers;
	const bool has_own_service =
		m->contract.second_authorization ||
		(m->contract.authorization && !policy_find_override(m, NULL, "authorization"));
	const struct json *overrides = NULL;
	struct arena *a = m->reader.a;
	struct vec names;

	if (m->policies.n == 0 || (!has_own_service && !has_request_hook(m)))
		return;
	vec_foreach (const struct model_policy *, p, &m->policies) {
		const struct json *headers = json_get(p->overrides, "headers");

		names = request_headers_of(a, headers);
		vec_foreach (const char *, name, &names)
			policy_add_change(m, p,
				arena_printf(a, "%s cannot change the request header %.128s",
					has_own_service ? "hooks and the authorization service"
							: "hooks",
					name));
		if (!p->is_report)
			overrides = policy_merge(a, "headers", overrides, headers);
	}
	names = request_headers_of(a, overrides);
	if (!rules || names.n == 0)
		return;
	rules->locks_service = has_own_service;
	rules->locked.at = arena_alloc(a, names.n * sizeof(*rules->locked.at));
	vec_foreach (const char *, name, &names)
		rules->locked.at[rules->locked.n++] = name;
}

/* ---- for the stage ---- */

static bool changes_contain(const struct vec *changes, const struct toolkit_change *c)
{
	for (size_t i = 0; i < changes->n && i < MAX_COMPARED_CHANGES; i++) {
		const struct toolkit_change *other = changes->at[i];

		if (str_eq(other->text, c->text) && str_eq(other->policy, c->policy))
			return true;
	}
	return false;
}

struct json *policy_export(
	struct arena *a, struct json *fields, const struct vec *models, struct toolkit_scan *ret)
{
	struct json *enforced = json_array(a);
	bool is_changed = false;

	if (!json_get(fields, FIELD_API_POLICIES))
		return fields;
	vec_foreach (const struct model *, m, models)
		vec_foreach (struct toolkit_change *, c, &m->changes) {
			is_changed |= !c->is_report;
			if (!changes_contain(&ret->changes, c))
				vec_add(a, &ret->changes, c);
		}
	vec_foreach (const struct model *, m, models)
		if (is_changed)
			stage_need_raise(
				&ret->need, m->policy_need.version, m->policy_need.setting);
	json_foreach (p, json_get(fields, FIELD_API_POLICIES))
		if (!json_get_bool(p, "report", false))
			json_add(enforced, json_dup(a, p));
	json_set(a, fields, FIELD_API_POLICIES, is_changed ? enforced : NULL);
	return json_first(fields) ? fields : NULL;
}
