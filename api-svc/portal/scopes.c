#include "api-svc/portal/scopes.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/scope_names.h"
#include "compiler/setting/scope_groups.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/document/groups.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* An optional rule may wait for the release that adds its operation. */
static bool scope_is_known(const struct inputs *in, const char *scope)
{
	return scope_is_named(in, json_path(in->world->root, "spec", "operations", NULL), scope);
}

/* Returns whether spec.portal.scopeGroups has to agree with the documents. Those of a rollback may
 * be older than the field, which must not prevent the rollback. */
static bool documents_are_current(const struct inputs *in)
{
	return in->scanned && !in->rollback.entry;
}

/* Returns the documents' bindings that differ from spec.portal.scopeGroups, by scope. */
static struct json *conflicts_find(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *conflicts = json_object(a);

	for (size_t i = 0; documents_are_current(in) && i < in->n_documents; i++)
		json_foreach (bound, scope_groups_of(a, in->documents[i].root)) {
			const struct json *own =
				json_get(in->api.portal.scope_groups, json_key(bound));

			if (own && !groups_are_equal(own, bound))
				json_set(a, conflicts, json_key(bound), json_dup(a, bound));
		}
	return conflicts;
}

static void scopes_validate(struct inputs *in)
{
	const struct json *all = in->api.portal.scope_groups;

	if (!all || !documents_are_current(in) || in->scan.diagnostics.errors > 0)
		return;
	json_foreach (groups, all)
		if (!scope_is_known(in, json_key(groups)))
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
				"spec.portal.scopeGroups: no rule or document has the scope \"%.100s\"; correct its name, or remove it",
				json_key(groups));
	json_foreach (bound, conflicts_find(in))
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
			"spec.portal.scopeGroups: scope \"%.100s\" has the groups %.200s, but x-scopes-bindings of a document has %.200s; name the same groups in both, or remove one",
			json_key(bound), json_text(in->arena, json_get(all, json_key(bound))),
			json_text(in->arena, bound));
}

/* The field cannot name a scope that the newest image lacks, so the history has its groups. */
static void rollback_groups_restore(struct inputs *in)
{
	struct arena *a = in->arena;
	const struct json *field = in->api.portal.scope_groups;
	struct json *all = field ? json_dup(a, field) : json_object(a);

	json_foreach (groups, json_get(in->rollback.entry, "scopeGroups")) {
		const char *scope = json_key(groups);

		if (!json_get(all, scope) && !json_get(in->rollback.newest_scopes, scope) &&
			scope_is_known(in, scope))
			json_set(a, all, scope, json_dup(a, groups));
	}
	in->api.portal.scope_groups = all;
}

void scopes_read(struct inputs *in)
{
	scopes_validate(in);
	if (in->rollback.entry && in->scanned)
		rollback_groups_restore(in);
}

void scopes_restrict(const struct inputs *in, struct json *spec)
{
	struct arena *a = in->arena;
	struct json *remaining = json_dup(a, in->api.portal.scope_groups);
	struct json *list;

	if (!json_first(remaining))
		return;
	json_foreach (conflict, conflicts_find(in))
		json_remove(remaining, json_key(conflict));
	list = json_array(a);
	json_foreach (listed, json_get(spec, "scopes")) {
		const char *name = json_get_str(listed, "name");
		struct json *scope = json_dup(a, listed);

		if (name && json_get(remaining, name)) {
			json_set(a, scope, "roles", json_dup(a, json_get(remaining, name)));
			json_remove(remaining, name);
		}
		json_add(list, scope);
	}
	json_foreach (groups, remaining)
		json_add(list, json_format(a, "{'name':%s,'roles':%j}", json_key(groups), groups));
	json_set(a, spec, "scopes", list);
}

struct json *scopes_groups(const struct inputs *in, const struct contract_api *api)
{
	struct arena *a = in->arena;
	struct json *all = json_object(a);

	for (size_t i = 0; i < in->scan.n_documents; i++)
		if (str_eq(in->scan.documents[i].base_path, api->base_path))
			all = scope_groups_of(a, in->documents[i].root);
	json_foreach (groups, in->api.portal.scope_groups)
		json_set(a, all, json_key(groups), json_dup(a, groups));
	return all;
}
