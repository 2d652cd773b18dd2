#include "portal/rest/application/selection.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/token/access.h"
#include "portal/token/claims.h"

enum {
	MAX_APIS = 50, /* more than fit into a token */
};

bool selection_read(
	struct txn *t, const struct application *app, enum key_type type, struct vec *ret)
{
	const struct json *ids = json_get(t->json, "apiIds");

	*ret = (struct vec){ .n = 0 };
	if (!ids || json_is_null(ids))
		return true;
	if (!json_is_array(ids) || json_len(ids) == 0 || json_len(ids) > MAX_APIS) {
		fault_reply(t, 400,
			"apiIds is %.100s: list the ids of 1 to %d APIs, or leave it out for all subscribed APIs",
			json_text(t->arena, ids), MAX_APIS);
		return false;
	}
	json_foreach (id, ids) {
		char *resource = arena_printf(
			t->arena, RESOURCE_ID_PREFIX "%s", json_is_str(id) ? json_str(id) : "");

		if (!access_has_resource(t, app, type, resource)) {
			fault_reply(t, 400,
				"application \"%s\" has no active subscription to this API%s",
				app->name,
				fault_detail(t,
					", %.100s in apiIds: use an apiId from its subscriptions",
					json_text(t->arena, id)));
			return false;
		}
		vec_add(t->arena, ret, resource);
	}
	return true;
}
