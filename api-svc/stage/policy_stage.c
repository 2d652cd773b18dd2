/* policy_stage_make parses the stage that the pods have accepted, replaces its APIPolicies and the
 * Securities and rate limits that they name, and serializes it again. If that changes anything, the
 * result gets a new "revision", the id by which pods report which stage they serve. */
#include "api-svc/stage/policy_stage.h"

#include <string.h>

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/stage/tiers.h"
#include "compiler/bundle.h"
#include "compiler/compile/requirement.h"
#include "compiler/conf.h"
#include "compiler/policy/policy.h"
#include "lib/api/limit/policies.h"
#include "lib/api/name.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

void policy_stage_need(const struct inputs *in, struct needs *n)
{
	const struct vec securities = api_policies_objects(in, "security");
	const struct vec limits = api_policies_objects(in, "rateLimits");

	vec_foreach (const char *, name, &securities)
		securities_need_policy(in, n, name);
	vec_foreach (const char *, name, &limits)
		need_input(n, KIND_RATE_LIMITING, in->world->system_ns, api_policy_object(name));
}

/* Appends the Securities that the stage's routes and rules name. */
static void rule_securities_add(
	struct arena *a, const struct toolkit_inputs *stage, struct vec *names)
{
	static const char *const lists[] = { "routes", "operations" };

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (rule, json_get(stage->fields, lists[i]))
			json_foreach (name, json_get(rule, "security"))
				if (json_is_str(name))
					vec_add(a, names, arena_dup(a, json_str(name)));
}

void policy_stage_need_securities(
	const struct inputs *in, const struct json *secret, struct needs *n)
{
	const char *text = data_entry(in->arena, secret, STAGE_ACCEPTED, NULL);
	struct toolkit_inputs stage = { 0 };
	struct err ignored;

	if (!text || !stage_read(in->arena, text, strlen(text), &stage, &ignored))
		return;
	struct vec names = json_texts(in->arena, json_get(stage.fields, "security"));

	rule_securities_add(in->arena, &stage, &names);
	vec_foreach (const char *, name, &names)
		if (name_is_subdomain(name))
			securities_need_policy(in, n, name);
	if (!json_first(json_get(stage.fields, "security"))) {
		securities_need_policy(in, n, DEFAULT_SECURITY);
		need_input(n, KIND_SECURITY, in->ns, DEFAULT_SECURITY);
	}
}

/* Adds a Security to the stage, or replaces it. Returns false if it is missing or needs a mount. */
static bool security_put(const struct inputs *in, const char *name, struct toolkit_inputs *stage)
{
	struct toolkit_security *all =
		arena_alloc(in->arena, (stage->n_securities + 1) * sizeof(*all));
	size_t n = 1; /* the new Security is all[0], and the others follow it */

	if (!securities_get_public(in, name, &all[0]))
		return false;
	for (size_t i = 0; i < stage->n_securities; i++)
		if (!str_eq(stage->securities[i].name, name))
			all[n++] = stage->securities[i];
	stage->securities = all;
	stage->n_securities = n;
	return true;
}

/* Updates the stage's copies of the Securities and rate limits that APIPolicies name. If may_add is
 * set, those that the stage lacks are added. Returns false if such an object is missing or
 * invalid. */
static bool objects_put(const struct inputs *in, bool may_add, struct toolkit_inputs *stage)
{
	const struct vec securities = api_policies_objects(in, "security");
	const struct vec tiers = api_policies_objects(in, "rateLimits");
	struct policies *limits = arena_alloc(in->arena, sizeof(*limits));
	struct policy limit;

	vec_foreach (const char *, name, &securities)
		if ((may_add || security_find(stage, name)) && !security_put(in, name, stage))
			return false;
	/* stage->policies holds the stage's rate limits, not its APIPolicies. */
	*limits = policies_copy(in->arena, stage->policies);
	stage->policies = limits;
	vec_foreach (const char *, name, &tiers) {
		if (!may_add && !policies_get(limits, POLICY_RESOURCE, name))
			continue;
		if (!tiers_get_of_policy(in, name, &limit))
			return false;
		policies_put(in->arena, limits, POLICY_RESOURCE, &limit);
	}
	return true;
}

/* Returns whether the namespace's default Security takes precedence over a policy's. It must be
 * usable, because a team could otherwise block every update by creating a broken one. */
static bool own_default_applies(const struct inputs *in, const struct toolkit_inputs *stage)
{
	struct toolkit_security own;

	if (!str_eq(stage->settings.default_security, DEFAULT_SECURITY) ||
		!securities_has_own_default(in))
		return false;
	return security_find(stage, DEFAULT_SECURITY) ||
	       securities_get_public(in, DEFAULT_SECURITY, &own);
}

/* Adds the API's own Securities. A stage has only the Securities in use, and a new policy may
 * require credentials for an operation that was open. If a needed Security is unavailable, the
 * gateway refuses the update. */
static void own_securities_add(const struct inputs *in, struct toolkit_inputs *stage)
{
	const struct vec defaults =
		policy_objects(in->arena, &in->api_policies, POLICY_DEFAULTS, "security");
	struct vec names = json_texts(in->arena, json_get(stage->fields, "security"));

	if (names.n == 0) {
		const bool uses_policy_default = defaults.n > 0 && !own_default_applies(in, stage);

		stage->settings.default_security =
			uses_policy_default ? defaults.at[0] : DEFAULT_SECURITY;
		vec_add(in->arena, &names, arena_dup(in->arena, stage->settings.default_security));
	}
	rule_securities_add(in->arena, stage, &names);
	vec_foreach (const char *, name, &names)
		if (!security_find(stage, name))
			(void)security_put(in, name, stage);
}

static bool security_is_overridden(const struct toolkit_inputs *stage)
{
	json_foreach (policy, json_get(stage->fields, FIELD_API_POLICIES))
		if (json_path(policy, "overrides", "security", NULL))
			return true;
	return false;
}

/* Returns whether a policy's default Security was turned into an override. That is done for an API
 * with fromService, so that a fetched document cannot choose another Security. */
static bool security_is_pinned(const struct toolkit_inputs *stage)
{
	json_foreach (policy, json_get(stage->fields, FIELD_API_POLICIES))
		if (json_get(policy, "pinnedDefault"))
			return true;
	return false;
}

/* Replaces the stage's APIPolicies, and adds the API's own Securities if they may be needed now.
 * Returns false if that cannot be done safely without the documents. */
static bool policies_replace(const struct inputs *in, struct toolkit_inputs *stage)
{
	const bool was_pinned = security_is_pinned(stage);
	const bool relies_on_override =
		security_is_overridden(stage) && !json_get(stage->fields, "security");

	policy_replace_in_stage(in->arena, stage, &in->api_policies);
	if (was_pinned)
		stage->fields = policy_pin_security(in->arena, stage->fields, &in->api_policies);
	if (security_is_overridden(stage))
		return true;
	/* A policy no longer overrides `security`. The stage lacks the Securities that the
	 * documents name, so an update would silently fall back to the default Security. */
	if (relies_on_override)
		return false;
	if (api_policies_govern(in))
		own_securities_add(in, stage);
	return true;
}

/* Returns whether api-svc has compiled this revision with the present policies. Their objects may
 * have changed since. */
static bool revision_has_policies(const struct inputs *in, const char *revision)
{
	const struct json *status = json_get(in->world->root, "status");
	const char *wanted = api_policies_hash(in);

	return wanted && str_eq(wanted, json_get_str(status, STATUS_POLICY_HASH)) &&
	       str_eq(revision, json_get_str(status, "revision"));
}

/* Updates the parsed stage to the present APIPolicies and the objects that they name. Returns false
 * if that is impossible. */
static bool stage_update(
	const struct inputs *in, const char *revision, struct toolkit_inputs *stage)
{
	const bool is_outdated = !revision_has_policies(in, revision);

	if (is_outdated && !policies_replace(in, stage))
		return false;
	return objects_put(in, is_outdated, stage);
}

enum policy_stage_result policy_stage_make(
	const struct inputs *in, const struct json *secret, struct stage *ret)
{
	struct arena *a = in->arena;
	struct toolkit_inputs stage = { 0 };
	const char *before, *after;
	struct err ignored;

	if (!api_policies_are_valid(in))
		return POLICY_STAGE_IMPOSSIBLE;
	*ret = stage_of_data(a, json_get(secret, "data"), false);
	ret->is_policy_update = true;
	if (!ret->text || !ret->revision ||
		!stage_read(a, ret->text, strlen(ret->text), &stage, &ignored) || !stage.policies)
		return POLICY_STAGE_IMPOSSIBLE;
	/* Compare the parsed settings, because another release may have serialized them
	 * differently. */
	before = json_sha256(a, toolkit_conf_json(a, &stage));
	if (!stage_update(in, ret->revision, &stage))
		return POLICY_STAGE_IMPOSSIBLE;
	after = json_sha256(a, toolkit_conf_json(a, &stage));
	if (str_eq(before, after))
		return POLICY_STAGE_CURRENT;
	ret->text = stage_text(a, &stage);
	ret->revision =
		arena_dupn(a, json_sha256(a, json_format(a, "[%s,%s]", ref_of(secret).name, after)),
			STAGE_REVISION_DIGITS);
	return POLICY_STAGE_CHANGED;
}
