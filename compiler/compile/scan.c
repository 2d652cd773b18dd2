#include "compiler/compile/advice/credential_places.h"
#include "compiler/compile/advice/key_notes.h"
#include "compiler/compile/advice/preflights.h"
#include "compiler/compile/body.h"
#include "compiler/compile/conflicts.h"
#include "compiler/compile/defaults.h"
#include "compiler/compile/forward_token.h"
#include "compiler/compile/limit.h"
#include "compiler/compile/requirement.h"
#include "compiler/compile/scripts.h"
#include "compiler/document/carve.h"
#include "compiler/document/openapi.h"
#include "compiler/guard/prefix.h"
#include "compiler/guard/rivals.h"
#include "compiler/guard/routes.h"
#include "compiler/mcp/descriptions.h"
#include "compiler/openapi/model.h"
#include "compiler/policy/apply.h"
#include "compiler/route/health.h"
#include "compiler/setting/mcp.h"
#include "compiler/setting/rule.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Names as they are found, with repetitions. */
struct found {
	struct vec securities;
	struct vec schemes;
	struct vec optional;
	struct vec defaulted;
	struct vec endpoints;
	struct vec tiers;
	struct vec rate_limits;
	struct vec scopes;
};

static void add(struct arena *a, struct vec *list, const char *name)
{
	/* Neighbours mostly name the same things. */
	if (list->n == 0 || !str_eq(list->at[list->n - 1], name))
		vec_add(a, list, arena_dup(a, name));
}

static void add_names(struct arena *a, const struct model_security *list, struct found *f,
	struct toolkit_scan *ret)
{
	vec_foreach (const struct model_name *, n, &list->names) {
		const char *name = n->is_of_policy ? n->name : scheme_object_name(a, n->name);

		add(a, n->scheme ? &f->schemes : &f->securities, name);
		if (scheme_may_use_default(n))
			add(a, &f->defaulted, name);
		if (scheme_may_use_default(n) && n->scheme)
			ret->needs_default_security = true;
		else if (scheme_may_use_default(n))
			add(a, &f->optional, name);
	}
}

static uint32_t operation_timeout_ms(const struct model_operation *op)
{
	if (op->contract.fixed_response || !op->production)
		return 0;
	return op->contract.timeout_ms > 0 ? op->contract.timeout_ms
					   : op->production->contract.timeout_ms;
}

/* Returns whether a caller needs several of the document's scopes only by default. */
static bool scopes_are_unconfirmed(const struct model *m, const struct model_operation *op)
{
	if (!op->declared_security || op->required_scopes || json_get(op->place.at, "x-scope") ||
		json_get(op->place.at, "x-wso2-scopes") ||
		json_get(m->reader.root, "x-wso2-scopes"))
		return false;
	vec_foreach (const struct model_name *, n, &op->declared_security->names)
		if (n->scopes.n > 1)
			return true;
	return false;
}

static void add_operation(struct arena *a, const struct model *m, const struct model_operation *op,
	struct found *f, struct toolkit_scan *ret)
{
	if (operation_timeout_ms(op) > ret->longest_timeout_ms)
		ret->longest_timeout_ms = operation_timeout_ms(op);
	if (op->tier.name && !str_eq(op->tier.name, "Unlimited"))
		add(a, &f->tiers, op->tier.name);
	if (!model_checks_credentials(op))
		return;
	ret->accepts_any_scope |= !op->contract.all_scopes;
	if (!ret->unconfirmed_scopes && scopes_are_unconfirmed(m, op))
		ret->unconfirmed_scopes =
			arena_printf(a, "%s %.200s", operation_method(op), op->template);
	if (!op->security || op->security->names.n == 0) {
		ret->needs_default_security = true;
		ret->has_unnamed_security = true;
		return;
	}
	add_names(a, op->security, f, ret);
	if (operation_omits_securities(m, op))
		add_names(a, m->securities, f, ret);
}

static void add_scopes(struct arena *a, const struct vec *operations, struct found *f)
{
	vec_foreach (const struct model_operation *, op, operations) {
		if (op->scopes)
			vec_foreach (const char *, scope, op->scopes)
				add(a, &f->scopes, scope);
		if (op->required_scopes)
			vec_foreach (const char *, scope, op->required_scopes)
				add(a, &f->scopes, scope);
	}
}

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

static struct toolkit_names names(struct arena *a, const struct vec *list)
{
	const char **sorted = arena_alloc(a, (list->n + 1) * sizeof(*sorted));
	size_t n = 0;

	for (size_t i = 0; i < list->n; i++)
		sorted[i] = list->at[i];
	if (list->n > 1)
		qsort(sorted, list->n, sizeof(*sorted), by_text);
	for (size_t i = 0; i < list->n; i++)
		if (n == 0 || !str_eq(sorted[n - 1], sorted[i]))
			sorted[n++] = sorted[i];
	return (struct toolkit_names){ .at = sorted, .n = n };
}

bool toolkit_names_contain(const struct toolkit_names *list, const char *name)
{
	return list->n > 0 && bsearch(&name, list->at, list->n, sizeof(*list->at), by_text);
}

bool toolkit_uses_default(
	const struct toolkit_scan *scan, const struct toolkit_security *securities, size_t n)
{
	const struct toolkit_inputs in = { .securities = securities, .n_securities = n };

	for (size_t i = 0; i < scan->defaulted.n; i++)
		if (!security_find(&in, scan->defaulted.at[i]))
			return true;
	return scan->has_unnamed_security;
}

static void add_model(
	struct arena *a, const struct model *m, struct found *f, struct toolkit_scan *ret)
{
	ret->documents[ret->n_documents++] = (struct toolkit_scanned){
		.document = m->reader.document,
		.title = m->title,
		.version = m->info_version,
		.published_version = m->version,
		.mode = m->mode,
		.base_path = m->base_path,
		.mcp_path = m->mcp ? m->mcp->path : NULL,
		.hidden = m->hidden,
	};
	ret->forwards_token |= forward_token_is_used(m);
	ret->n_with_cost += m->contract.cost != COST_NOWHERE;
	ret->has_interceptors = ret->has_interceptors || m->has_interceptors;
	if (m->contract.transport.client_cert != CLIENT_CERT_NONE)
		ret->asks_for_client_certificates = true;
	if (m->tier.name && !str_eq(m->tier.name, "Unlimited"))
		add(a, &f->tiers, m->tier.name);
	vec_foreach (const struct model_tier *, t, &m->rate_limits) {
		add(a, &f->tiers, t->name);
		add(a, &f->rate_limits, t->name);
	}
	vec_foreach (const struct model_target *, t, &m->targets)
		if (t->name)
			add(a, &f->endpoints, t->name);
	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations)
			add_operation(a, m, op, f, ret);
		add_scopes(a, &p->operations, f);
		add_scopes(a, &p->hidden_operations, f);
	}
}

static struct vec scan(struct arena *a, const struct toolkit_inputs *in, struct toolkit_scan *ret)
{
	struct reader whole = { .a = a,
		.diagnostics = &ret->diagnostics,
		.document = "",
		.is_accepted_revision = in->is_accepted_revision };
	const size_t n = in->n_documents;
	struct vec models = { 0 }, skipped = { 0 };
	struct toolkit_inputs settled = *in;
	struct found f = { 0 };

	settled.fields = defaults_settle(a, in, &skipped);
	*ret = (struct toolkit_scan){ 0 };
	ret->documents = arena_alloc(a, (n + 1) * sizeof(*ret->documents));
	for (size_t i = 0; i < n && i < TOOLKIT_MAX_DOCUMENTS; i++) {
		struct model *m = openapi_read(a, &in->documents[i], &settled, &ret->diagnostics);

		if (!m)
			continue;
		add_model(a, m, &f, ret);
		vec_add(a, &models, m);
	}
	compile_check_fields(&whole, &models);
	compile_check_retry_on(&models);
	if (ret->diagnostics.errors == 0)
		vec_foreach (struct model *, m, &models)
			carve_note_pathless_rules(m);
	if (models.n > 0 && (ret->needs_default_security || f.optional.n > 0))
		ret->default_security = policy_apply_default_security(models.at[0]);
	ret->fields = descriptions_export(&whole,
		policy_export(a, rules_resolve(a, settled.fields, &models), &models, ret), &models);
	vec_foreach (struct toolkit_change *, c, &skipped)
		vec_add(a, &ret->changes, c);
	ret->securities = names(a, &f.securities);
	ret->schemes = names(a, &f.schemes);
	ret->optional = names(a, &f.optional);
	ret->defaulted = names(a, &f.defaulted);
	ret->endpoints = names(a, &f.endpoints);
	ret->tiers = names(a, &f.tiers);
	ret->rate_limits = names(a, &f.rate_limits);
	ret->scopes = names(a, &f.scopes);
	return models;
}

void toolkit_scan(struct arena *a, const struct toolkit_inputs *in, struct toolkit_scan *ret)
{
	(void)scan(a, in, ret);
}

void toolkit_check_inputs(
	struct arena *a, const struct toolkit_inputs *in, struct toolkit_scan *ret)
{
	struct reader whole = { .a = a,
		.diagnostics = &ret->diagnostics,
		.document = "",
		.is_accepted_revision = in->is_accepted_revision };
	struct vec models = scan(a, in, ret);

	compile_check_models(&whole, &models);
	scripts_check(&whole, &models, in);
	(void)bodies_read(a, &(struct toolkit_settings){ 0 }, &models);
	vec_foreach (struct model *, m, &models) {
		const struct vec lists = model_security_lists(a, m, true);

		vec_foreach (struct model_security *, s, &lists)
			requirements_check(&m->reader, s);
		credential_places_warn(in, m);
		key_notes_add(in, m);
		health_check_coverage(&in->settings, m);
		preflights_note(m);
		forward_token_check(in, m);
		limits_note_separate_counters(m, in->policies);
	}
	if (ret->diagnostics.errors > 0)
		return;
	routes_check(&models);
	prefixes_check(&models);
	rivals_find(&whole, &models, &in->settings);
	vec_foreach (struct model *, m, &models)
		limits_note_open_routes(m, in->policies);
}

static void url_variables_add(struct arena *a, const struct model_endpoint *e, struct vec *to)
{
	for (size_t i = 0; e && e->contract.name && i < e->targets.n; i++) {
		char *name = arena_printf(a, "%s_endpoint_%zu", e->contract.name, i);

		vec_add(a, to, name);
		vec_add(a, to, endpoint_variable_for_shells(a, name));
	}
}

struct toolkit_names toolkit_url_variables(struct arena *a, const struct toolkit_inputs *in)
{
	struct toolkit_scan ignored;
	const struct vec models = scan(a, in, &ignored);
	struct vec all = { 0 };

	vec_foreach (const struct model *, m, &models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations) {
				url_variables_add(a, op->production, &all);
				url_variables_add(a, op->sandbox, &all);
			}
	return names(a, &all);
}
