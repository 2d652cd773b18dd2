/* Merges the settings of APIPolicies into a model, which is one parsed OpenAPI document.
 *
 * Each setting is described by a row of the settings table (struct setting_row). It is merged for
 * the document's root, and again for each operation that has its own value. Every difference that a
 * policy makes is recorded as a "change", which users can see. */
#include "compiler/policy/apply.h"

#include "compiler/policy/attached.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_COMPARED_CHANGES = 256, /* limits the search for duplicates across documents */
};

/* Reads a merged value into the model. Its parts were validated before, so any new error is a
 * conflict with the policies. */
static void value_read(struct model *m, struct model_operation *op, const struct setting_row *row,
	const struct json *value)
{
	const bool is_valid_so_far = m->reader.diagnostics->errors == 0;
	const bool is_default =
		!setting_source(m, op, row).at && !policy_find_override(m, NULL, row->field);
	struct toolkit_diagnostics found = { 0 };
	struct reader r = m->reader;

	r.diagnostics = &found;
	r.is_after_policies = true;
	/* An unknown member is an error in a field, but must remain a warning if it came from a
	 * document. */
	setting_read(row, &(struct setting){ &r, m, op,
				  { .path = arena_printf(r.a, "spec.%s", row->field),
					  .at = value,
					  .is_field = row->levels & SETTING_MERGES_TO_FIELD },
				  is_default });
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
	const struct policy_subject s = { m, op, row, path, setting_source(m, op, row) };
	const struct policy_subject silent = { m, op, .row = row };
	const size_t before = m->changes.n;
	const struct json *value = precedence_merge(&s, NULL).value;

	if (m->changes.n > before)
		value_read(m, op, row, value);
	vec_foreach (const struct model_policy *, p, &m->policies) {
		const bool adds_service =
			row->find_adding_policy && row->find_adding_policy(m, p) == p;

		if (p->is_report)
			precedence_record_changes(&s, p, adds_service ? NULL : value,
				precedence_merge(&silent, p).value);
		if (adds_service)
			policy_add_change(m, p,
				arena_printf(m->reader.a,
					"%s: the API's own service is asked as well", path));
	}
}

/* Keeps the API's own forward service, as it would be without overrides, as its second service. */
static void own_service_keep(struct model *m)
{
	const struct policy_subject s = { m, .row = setting_row_get(m, "x-apim-authorization") };
	struct merged own = { .value = policy_own_service(m) };

	precedence_merge_defaults(&s, NULL, &own);
	value_read(m, NULL, s.row, own.value);
	m->contract.second_authorization = m->contract.authorization;
}

/* Applies the policies to forwardToken. Only a policy can forward the tokens of a shared Security.
 * So its `forwardToken: true` is a change even for an API that has the same value. */
static void forward_token_apply_policies(
	struct model *m, const struct model_operation *op, struct contract_traffic *traffic)
{
	const struct setting_row *row = setting_row_get(m, "x-apim-forward-token");
	const struct json *own = setting_own_value(m, op, row);
	const bool is_set_by_api = json_is_true(own);
	const struct model_policy *p;
	const struct model_policy *deciding = policy_find_override(m, NULL, row->field);

	if (!traffic->forwards_token || (op && !own))
		return;
	traffic->forwards_by_default = !deciding && !is_set_by_api;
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
	if (precedence_find_first_service(m, NULL))
		own_service_keep(m);
	for (size_t i = 0; m->policies.n > 0 && i < m->n_settings; i++)
		if (m->settings[i].levels & SETTING_IN_POLICY)
			setting_apply_policies(m, NULL, &m->settings[i], m->settings[i].field);
	forward_token_apply_policies(m, NULL, &m->contract.traffic);
}

/* ---- operations ---- */

/* Drops a policy's default if the backend has its own value, because the document takes
 * precedence over defaults. */
static void default_drop_for_backend(
	struct model *m, struct model_operation *op, const struct setting_row *row)
{
	if (row->yield_to_backend && op->production && !setting_source(m, NULL, row).at)
		row->yield_to_backend(&op->contract, &op->production->contract);
}

static void operation_apply_policies(
	struct model *m, struct model_operation *op, const struct setting_row *row)
{
	if (setting_find_peer(m, op, row))
		return; /* it has that operation's value, which includes the policies */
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
	if (op->contract.own_traffic)
		forward_token_apply_policies(m, op, op->contract.own_traffic);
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

static void rules_lock(struct header_rules *rules, struct contract_words names, bool locks_service)
{
	if (!rules)
		return;
	rules->locked = names;
	rules->locks_service = locks_service;
}

void policy_lock_headers(struct model *m)
{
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
			overrides = policy_merge(
				a, setting_row_get(m, "x-apim-headers"), overrides, headers);
	}
	names = request_headers_of(a, overrides);
	if (names.n == 0)
		return;
	const struct contract_words locked = { arena_alloc(a, names.n * sizeof(char *)), names.n };

	vec_foreach (const char *, name, &names)
		locked.at[name_i] = name;
	rules_lock(m->contract.traffic.request_headers, locked, has_own_service);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			rules_lock(op->contract.traffic->request_headers, locked, has_own_service);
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
	json_foreach (p, json_get(fields, FIELD_API_POLICIES))
		if (!json_get_bool(p, "report", false))
			json_add(enforced, json_dup(a, p));
	json_set(a, fields, FIELD_API_POLICIES, is_changed ? enforced : NULL);
	return json_first(fields) ? fields : NULL;
}
