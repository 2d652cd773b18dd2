#include "portal/rest/listed.h"

#include <string.h>

#include "lib/api/name.h"
#include "lib/base/str.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"

/* Returns whether the id is the entry's "<provider>-<name>-<version>". */
static bool has_legacy_id(const struct entry *e, const char *id)
{
	const char *const parts[] = { e->provider, "-", e->title, "-", e->version };

	for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
		if (!str_starts(id, parts[i]))
			return false;
		id += strlen(parts[i]);
	}
	return !*id;
}

static const struct entry *entry_find(struct txn *t, const char *id)
{
	const struct entry *found = catalog_by_id(t->portal->catalog, id);

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (!found && has_legacy_id(e, id) && people_may_see(&t->caller, e))
			found = e;
	return found;
}

const struct entry *api_listed(struct txn *t, const char *id)
{
	const struct entry *e;
	const struct json *unknown;

	if (str_empty(id)) {
		fault_reply(t, 400, "apiId is missing: send the id from the list of APIs");
		return NULL;
	}
	e = entry_find(t, id);
	/* Another replica may have just stored the API. Reading it updates the catalog, and the
	 * handler then runs again. */
	if (!e && name_is_subdomain(id) &&
		!txn_get(t, (struct ref){ KIND_PORTAL_API, t->portal->ns, id }, &unknown))
		return NULL;
	if (e && people_may_open(&t->caller, e))
		return e;
	fault_reply(t, 404, "there is no API%s: it may have been deleted",
		fault_detail(t, " \"%.200s\"", id));
	return NULL;
}

const struct entry *api_managed(struct txn *t, const char *id)
{
	const struct entry *e = api_listed(t, id);

	return e && caller_require_role(t, ROLE_PUBLISHER, e->gateway) ? e : NULL;
}

static bool is_named(const struct entry *e, const char *name, const char *version)
{
	return str_eq_nocase(e->title, name) && str_eq(e->version, version);
}

bool api_has_import(const struct entry *e, const char *name, const char *version)
{
	return e->join != JOIN_NONE && is_named(e->record, name, version);
}

const struct entry *api_named_among(
	const struct vec *entries, const char *name, const char *version, size_t *ret_n)
{
	const struct entry *found = NULL;
	const struct entry *import = NULL;

	*ret_n = 0;
	vec_foreach (const struct entry *, e, entries) {
		if (!is_named(e, name, version))
			continue;
		if (!import && api_has_import(e, name, version))
			import = e;
		found = e;
		++*ret_n;
	}
	return *ret_n == 1 ? found : import;
}

const struct entry *api_named(struct txn *t, const char *name, const char *version)
{
	size_t ignored;

	return api_named_among(catalog_entries(t->portal->catalog), name, version, &ignored);
}

struct vec apis_managed(struct txn *t)
{
	struct vec managed = { 0 };

	vec_foreach (struct entry *, e, catalog_entries(t->portal->catalog))
		if (caller_publishes(&t->caller, e->gateway))
			vec_add(t->arena, &managed, e);
	return managed;
}

bool api_is_offered(const void *arg, const struct entry *e)
{
	const struct txn *t = arg;

	return (e->state == STATE_PUBLISHED || e->state == STATE_PROTOTYPED) &&
	       people_may_see(&t->caller, e);
}
