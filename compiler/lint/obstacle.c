#include "compiler/lint/obstacle.h"

#include "compiler/guard/rules.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/mcp.h"
#include "compiler/setting/security.h"
#include "compiler/setting/validation.h"
#include "gateway/core/http/route.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the text after the name of the operation. */
static const char *operation_text(const struct rule_use *use, const char *text)
{
	struct arena *a = use->m->reader.a;

	return arena_printf(a, "%s %s", operation_describe(a, use->op), text);
}

/* A rule that hides the operation itself keeps its other settings for the day of publication. */
static const char *hiding_find(const struct rule_use *use)
{
	if (!use->op->is_hidden || json_get(use->rule->place.at, "hidden") ||
		(use->row->levels & SETTING_APPLIES_IF_HIDDEN))
		return NULL;
	return operation_text(use,
		"is hidden; remove the setting, or add hidden: true beside it to keep it for later");
}

const char *obstacle_find(const struct rule_use *use)
{
	if (use->op->is_hidden)
		return hiding_find(use);
	if (use->row->merge == MERGE_MEMBERS && !json_first(use->value))
		return "its members apply one by one, and it has none; set each member that should differ";
	return use->row->find_obstacle ? use->row->find_obstacle(use) : NULL;
}

/* Returns whether a check asks `op` to repeat the guards of `other`, or to state an exception. That
 * is so for a HEAD and its GET, and for a wildcard or route and the paths whose calls it may take.
 */
static bool operation_is_compared(
	const struct model_operation *op, const struct model_operation *other)
{
	if (!op->route && operation_takes_undocumented(other))
		return templates_overlap(op->template, other->template);
	if (!op->route && str_ends(op->template, "/*") && op->method == other->method)
		return str_ends(other->template, "}") &&
		       template_covers(op->template, other->template);
	if (!op->route)
		return op->method == METHOD_HEAD && other->method == METHOD_GET &&
		       str_eq(op->template, other->template);
	if (op->contract.backend_path || other->contract.backend_path)
		if (templates_overlap(backend_template(op), backend_template(other)))
			return true;
	return templates_overlap(op->template, other->template) &&
	       !route_template_precedes(other->template, op->template);
}

/* Returns whether the value may state an exception from the setting of another operation. */
static bool use_states_exception(const struct rule_use *use)
{
	if (!use->op->route && use->op->method != METHOD_HEAD &&
		!str_ends(use->op->template, "/*") && !use->m->contract.has_partial_document)
		return false;
	vec_foreach (const struct model_path *, p, &use->m->paths)
		vec_foreach (const struct model_operation *, other, &p->operations) {
			if (!operation_is_compared(use->op, other))
				continue;
			const struct json *value = setting_source(use->m, other, use->row).at;

			if (value != use->value && setting_has_entries(value))
				return true;
		}
	return false;
}

/* Returns whether the value, or that member of it, may state the exception from another rule that
 * guard/pair.h asks for. */
static bool use_avoids_bypass(const struct rule_use *use, const char *member)
{
	vec_foreach (const struct model_rule *, other, &use->m->rules)
		if (other != use->rule && json_path(other->place.at, use->row->field, member, NULL))
			return guard_is_set_alone(use->op, use->row->field, member);
	return false;
}

/* Returns whether the route's backend matters even if it is never called. It decides with which
 * operations the route's guards are compared, and whether the route may cover a documented path. */
static bool route_needs_backend(const struct model *m, const struct model_operation *op)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		if (!p->is_route && template_covers(op->template, p->template))
			return true;
		vec_foreach (const struct model_operation *, other, &p->operations)
			if (!other->contract.fixed_response &&
				operations_share_backend(m, op, other))
				return true;
	}
	return false;
}

const char *obstacle_of_backend_setting(const struct rule_use *use)
{
	const bool locates_route = use->op->route && (use->row->levels & SETTING_APPLIES_IF_HIDDEN);

	if (use->op->is_mocked)
		return operation_text(use,
			"is mocked; set x-wso2-endpoint-implementation-type: ENDPOINT for that operation, or remove the setting");
	if (!use->op->contract.fixed_response || operation_is_in_maintenance(use->op) ||
		(locates_route && route_needs_backend(use->m, use->op)))
		return NULL;
	return operation_text(
		use, "has a fixed response, and calls no backend; remove respond or this setting");
}

const char *obstacle_of_cache(const struct rule_use *use)
{
	if (json_get_int(use->value, "maxSeconds", 1) == 0)
		return NULL;
	if (use->op->method != METHOD_GET && use->op->method != METHOD_HEAD)
		return "only responses to GET and HEAD are cached; match such an operation, or remove the setting";
	return obstacle_of_backend_setting(use);
}

const char *obstacle_of_forward_token(const struct rule_use *use)
{
	if (!security_is_required(use->m, use->op) && !model_checks_credentials(use->op))
		return operation_text(use,
			"checks no token, and passes the caller's Authorization header on; set identifyCallers: true, or remove the setting");
	return obstacle_of_backend_setting(use);
}

const char *obstacle_of_headers(const struct rule_use *use)
{
	if (setting_has_entries(json_get(use->value, "response")))
		return NULL;
	if (setting_has_entries(use->value))
		return obstacle_of_backend_setting(use);
	if (use_states_exception(use) || use_avoids_bypass(use, "request"))
		return NULL;
	return "it names no header, and those of the API and of earlier rules still apply; list a header under remove to drop it";
}

const char *obstacle_of_identification(const struct rule_use *use)
{
	/* An operation that a policy has closed gets its own warning. */
	if (!json_is_true(use->value) || !security_is_required(use->m, use->op))
		return NULL;
	return operation_text(use,
		"needs credentials anyway; add open: true to admit guests, or remove the setting");
}

const char *obstacle_of_limits(const struct rule_use *use)
{
	json_foreach (name, use->value)
		if (!str_eq(json_str(name), "Unlimited"))
			return NULL;
	if (use->replaces_value || use_states_exception(use))
		return NULL;
	return "it clears no limit of an earlier rule, and the API's limit still applies; "
	       "to exempt an operation, set spec.rateLimits: [] and move the limit to a first rule for \"*\", "
	       "but note that limits in rules count each operation separately, unless the RateLimiting has countTogether";
}

const char *obstacle_of_ranges(const struct rule_use *use)
{
	const struct source_ranges *own = use->op->contract.source_ranges;
	const struct source_ranges *api = use->m->contract.source_ranges;
	const bool is_wider = source_ranges_contain(own, api) && !source_ranges_contain(api, own);

	if (!is_wider || use->replaces_value || !setting_source(use->m, NULL, use->row).at ||
		use_avoids_bypass(use, NULL) || use_states_exception(use))
		return NULL;
	return "the API's ranges are narrower, and still apply; "
	       "to admit more addresses to an operation, move those ranges to a first rule for \"*\"";
}

const char *obstacle_of_retry_on(const struct rule_use *use)
{
	const char *obstacle = obstacle_of_backend_setting(use);

	if (use->op->method & (METHOD_POST | METHOD_PATCH))
		return "POST and PATCH are never retried after a response; match another method, or remove the setting";
	if (method_is_other(use->op->method))
		return "an application's own methods are never retried after a response; match another method, or remove the setting";
	/* compile_check_retry_on refuses the same in a rule. */
	if (obstacle || !use->rule->is_route || backends_are_retried(use->op, use->op->production))
		return obstacle;
	return operation_text(
		use, "has no retries; set retries to 1 or more, or remove the setting");
}

const char *obstacle_of_tool(const struct rule_use *use)
{
	if (json_len(use->value) == 1 && !json_get_bool(use->value, "enabled", true))
		return NULL;
	if (use->op->route)
		return operation_text(
			use, "cannot be a tool; describe the operation in a document");
	if (!use->m->mcp)
		return "the API has no MCP endpoint; set spec.mcp.enabled, or remove the setting";
	if (tool_is_enabled(use->m, use->op) || json_get(use->value, "enabled"))
		return NULL;
	return operation_text(use, "is not a tool; add enabled: true, or remove the setting");
}

const char *obstacle_of_validation(const struct rule_use *use)
{
	if (!use->op->route || !validation_asks_for_checks(use->value))
		return NULL;
	return operation_text(use,
		"has no schemas; describe its operations in a document, or remove the setting");
}
