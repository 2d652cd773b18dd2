#include "portal/core/suspension.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

struct search {
	struct txn *t;
	struct json *list;
};

const char *suspension_object(struct txn *t, const char *owner)
{
	return arena_printf(
		t->arena, SUSPENSION_PREFIX "%.32s", sha256_hex(t->arena, owner, strlen(owner)));
}

const struct json *suspension_of(struct txn *t, const char *owner)
{
	return json_get(indexer_get(t->portal->settings, t->arena, t->portal->ns,
				suspension_object(t, owner)),
		"data");
}

/* Adds the data of a cached ConfigMap to the list, if that ConfigMap is a suspension. */
static bool suspension_collect(void *arg, const char *text, size_t n)
{
	const struct search *s = arg;
	struct err impossible;
	const struct json *object = json_parse(s->t->arena, text, n, &impossible);
	const char *owner = json_get_str(json_get(object, "data"), "owner");

	if (owner && str_eq(ref_of(object).name, suspension_object(s->t, owner)))
		json_add(s->list, json_dup(s->t->arena, json_get(object, "data")));
	return true;
}

const struct json *suspensions_all(struct txn *t)
{
	struct search s = { t, json_array(t->arena) };

	indexer_each(t->portal->settings, SUSPENSION_PREFIX, suspension_collect, &s);
	return s.list;
}

bool suspension_require_none(struct txn *t, const char *owner)
{
	if (!suspension_of(t, owner))
		return true;
	fault_reply(t, 403, "the account of %s is suspended: the application's page has the reason",
		owner_text(t->arena, owner));
	return false;
}
