#include "api-svc/portal/scopes.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_issuer.h"
#include "api-svc/inputs/scope_names.h"
#include "compiler/setting/scope_groups.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/document/groups.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_LISTED = 20, /* scopes that a message names */
};

/* ---- spec.portal.scopeGroups ---- */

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

static void listed_add(struct arena *a, struct json *set, const char *scope)
{
	if (!json_get(set, scope))
		json_set_bool(a, set, json_len(set) < MAX_LISTED ? scope : "...", true);
}

/* Returns the scopes of listed_add as one text, or NULL if there are none. */
static const char *listed_text(struct arena *a, const struct json *set)
{
	const char *text = NULL;

	json_foreach (scope, set)
		text = arena_printf(
			a, "%s%s%.100s", text ? text : "", text ? ", " : "", json_key(scope));
	return text;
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

/* Lists the scopes that every subscriber can get after the rollback, but could not get before. */
static const char *freed_scopes_list(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *restricted = json_dup(a, in->api.portal.scope_groups);
	struct json *freed = json_object(a);

	for (size_t i = 0; i < in->n_documents; i++)
		json_foreach (bound, scope_groups_of(a, in->documents[i].root))
			json_set_bool(a, restricted, json_key(bound), true);
	for (size_t i = 0; i < in->scan.scopes.n; i++) {
		const char *scope = in->scan.scopes.at[i];

		/* The newest image either lacks the scope, or restricts it in a document. */
		if (!json_get(restricted, scope) &&
			json_get_bool(in->rollback.newest_scopes, scope, true))
			listed_add(a, freed, scope);
	}
	return listed_text(a, freed);
}

void scopes_read(struct inputs *in)
{
	scopes_validate(in);
	if (!in->rollback.entry || !in->scanned)
		return;
	rollback_groups_restore(in);
	if (portal_issuer_get(in))
		in->rollback.freed_scopes = freed_scopes_list(in);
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

/* ---- scopes that stop no subscriber ---- */

static bool security_accepts_portal(const struct toolkit_security *s, const char *issuer)
{
	for (size_t i = 0; i < s->n_issuers; i++)
		if (str_eq(s->issuers[i].issuer, issuer))
			return true;
	return portal_has_url(issuer, s->endpoint);
}

struct json *scopes_portal_securities(const struct inputs *in)
{
	const char *issuer = portal_issuer_get(in);
	struct json *names = json_array(in->arena);

	for (size_t i = 0; issuer && i < in->n_securities; i++)
		if (security_accepts_portal(&in->securities[i], issuer))
			json_add_str(in->arena, names, in->securities[i].name);
	return names;
}

bool operation_accepts_any(const struct contract *c, const struct contract_operation *op,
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

static void unrestricted_add(const struct inputs *in, const struct contract_operation *op,
	const struct json *groups, struct json *set)
{
	for (size_t i = 0; i < op->n_scopes; i++)
		if (toolkit_names_contain(&in->scan.rule_scopes, op->scopes[i]) &&
			!json_get(groups, op->scopes[i]))
			listed_add(in->arena, set, op->scopes[i]);
}

const char *scopes_unrestricted(
	const struct inputs *in, const struct contract *c, const struct json *portal_securities)
{
	struct json *set = json_object(in->arena);

	if (in->scan.rule_scopes.n == 0)
		return NULL;
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++) {
		const struct json *groups = scopes_groups(in, api);

		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			for (size_t i = 0; i < p->n_operations; i++)
				if (operation_accepts_any(c, &p->operations[i], portal_securities))
					unrestricted_add(in, &p->operations[i], groups, set);
	}
	return listed_text(in->arena, set);
}
