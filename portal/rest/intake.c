#include "portal/rest/intake.h"

#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/provider.h"
#include "portal/project/project.h"
#include "portal/rest/apiview.h"
#include "portal/rest/listed.h"

/* Checks that no other imported API has the same base path (its "context"). Versions of one API may
 * share a base path, and any API may use "/". Running APIs are ignored, because each has its own
 * address. */
static bool context_is_free(struct txn *t, const struct record *r, const char *title)
{
	const char *context = json_get_str(r->spec, "context");

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog)) {
		if (entry_has_id(e, r->id) || e->api.name || str_eq_nocase(e->title, title) ||
			str_eq(context, "/") || !str_eq(e->context, context))
			continue;
		fault_reply(t, 409, "context \"%s\" belongs to %s %s: choose another one", context,
			e->title, e->version);
		return false;
	}
	return true;
}

static bool transition_exists(struct arena *a, enum lifecycle from, enum lifecycle to)
{
	json_foreach (next, json_get(api_lifecycle(a, from), "availableTransitions"))
		if (str_eq(json_get_str(next, "targetState"), lifecycle_name(to)))
			return true;
	return false;
}

/* Determines the API's lifecycle state after the import. The project's status is used if the
 * lifecycle allows that transition. Otherwise this sets an error response and returns false. */
static bool state_after(
	struct txn *t, const struct project *p, const struct entry *e, enum lifecycle *ret)
{
	const char *wanted = json_get_str(p->api, "status");

	*ret = STATE_CREATED;
	if (!str_empty(wanted) && !lifecycle_parse(wanted, ret)) {
		fault_reply(t, 400,
			"Meta-information/api.yaml: status is \"%.50s\": use CREATED or PUBLISHED",
			wanted);
		return false;
	}
	if (!e || *ret == e->state)
		return true;
	/* Projects have these states by default, so they neither withdraw an API nor lift a block.
	 */
	if ((e->gateway && *ret == STATE_CREATED) ||
		(e->state == STATE_BLOCKED && *ret == STATE_PUBLISHED)) {
		*ret = e->state;
		return true;
	}
	/* A pipeline that imports the same project again must not undo a deprecation. */
	if (transition_exists(t->arena, e->state, *ret) &&
		!(entry_is_deprecated(e) && *ret == STATE_PUBLISHED))
		return true;
	fault_reply(t, 409,
		"%s %s is %s and cannot become %s by an import: the allowed actions are %s",
		e->title, e->version, lifecycle_name(e->state), lifecycle_name(*ret),
		lifecycle_actions(t->arena, e->state));
	return false;
}

/* Checks that an update finds an existing API, and that a new import does not replace an earlier
 * import. */
static bool exists_as_expected(
	struct txn *t, const struct project *p, const struct entry *e, enum intake how)
{
	if (how == INTAKE_REPLACE && !e)
		fault_reply(t, 404, "there is no API %s %s to update: import it without --update",
			project_name(p), project_version(p));
	else if (how != INTAKE_REPLACE && e &&
		 api_has_import(e, project_name(p), project_version(p)))
		fault_reply(t, 409, "%s %s already exists: use --update, or another version",
			e->title, e->version);
	else
		return true;
	return false;
}

static bool name_and_version_are_valid(struct txn *t, const struct project *p)
{
	const bool has_title = name_is_title(project_name(p));

	if (has_title && name_is_title(project_version(p)))
		return true;
	fault_reply(t, 400, "%s of the API: expected 1 to 200 bytes without control characters",
		has_title ? "version" : "name");
	return false;
}

/* Applies a project's restrictions to its API, as a join does. Importing the same
 * restrictions again leaves a publisher's later changes alone. */
static void api_restrict(struct txn *t, struct record *r)
{
	const struct entry *api = r->entry;
	const struct entry import = record_as_entry(t, r);
	const struct json *settings = entry_restrictions(t->arena, &import);

	if (api->join == JOIN_NONE ||
		!json_equal(settings, entry_restrictions(t->arena, api->record)))
		record_restrict(t, r, settings);
}

/* Removes the version from a base path, because WSO2's clients append it by themselves. */
static const char *context_stem(struct arena *a, const char *context, const char *version)
{
	const char *const suffixes[] = { "/", arena_printf(a, "/%s", version) };
	char *stem = arena_dup(a, context);

	for (size_t i = 0; i < ARRAY_LEN(suffixes); i++)
		if (str_ends(stem, suffixes[i]))
			stem[strlen(stem) - strlen(suffixes[i])] = '\0';
	return stem;
}

bool intake_may_join(struct txn *t, const char *context, const struct entry *api)
{
	struct arena *a = t->arena;
	const char *stem = context_stem(a, context, api->version);
	struct provider p;

	if (str_eq(stem, context_stem(a, api->context, api->version)))
		return true;
	/* A later version follows the import that has already joined. */
	if (api->join == JOIN_DONE &&
		str_eq(stem, context_stem(a, api->record->context, api->record->version)))
		return true;
	return provider_get(t, &p) &&
	       !provider_namespace_has_team(&p, gateway_ref(a, KIND_API, api->gateway).ns);
}

/* Returns the entry that the project describes, or NULL if it gets its own. */
static const struct entry *target_find(struct txn *t, const struct project *p)
{
	const struct entry *e = api_named(t, project_name(p), project_version(p));

	if (!e || !e->gateway || api_has_import(e, project_name(p), project_version(p)))
		return e;
	return intake_may_join(t, project_context(t->arena, p), e) ? e : NULL;
}

bool intake(struct txn *t, struct project *p, enum intake how, struct record *ret)
{
	const struct entry *e = target_find(t, p);
	enum lifecycle state;
	const char *id;

	if (t->incomplete || !name_and_version_are_valid(t, p) ||
		!exists_as_expected(t, p, e, how) || !state_after(t, p, e, &state))
		return false;
	if (!(e ? record_open(t, e, ret)
		: record_new(t, project_name(p), project_version(p), ret)) ||
		!record_import_project(t, ret, p) || !context_is_free(t, ret, project_name(p)))
		return false;
	if (how == INTAKE_NEW_WITH_APPROVAL)
		json_set_bool(t->arena, ret->spec, "approval", true);
	if (e && e->gateway)
		api_restrict(t, ret);
	ret->is_hidden = false; /* a new project sets the visibility again */
	record_set_state(t, ret, state);
	record_write(t, ret);
	id = e ? e->id : ret->id;
	txn_event(t, "api.imported", id,
		json_format(t->arena,
			"{'id':%s,'name':%s,'version':%s,'context':%s,'provider':%s,'state':%s,'user':%s}",
			id, project_name(p), project_version(p), json_get_str(ret->spec, "context"),
			json_get_str(ret->spec, "provider"), lifecycle_name(state),
			t->caller.user));
	return true;
}

void intake_reply(struct txn *t, const struct record *r, const struct project *p, int status)
{
	const struct json *audience = record_audience(t, r);
	struct entry e = record_as_entry(t, r);

	e.id = r->entry ? r->entry->id : r->id;
	if (r->entry && r->entry->api.name) { /* the running gateway determines these fields */
		e.context = r->entry->context;
		e.scheme = r->entry->scheme;
		e.security = r->entry->security;
		if (r->entry->plans)
			e.policies = r->entry->policies;
		e.operations = r->entry->operations;
	}
	e.visibility = visibility_of(audience);
	e.roles = json_texts(t->arena, json_get(audience, "roles"));
	web_reply_json(t->arena, &t->response, status,
		api_details(t, &e, project_published(t->arena, p), false));
}
