#include "portal/server/audit.h"

#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

/* Returns "<namespace>/<name>" of the API whose id is in the request's path, or NULL. */
static const char *api_of_path(const struct txn *t)
{
	for (size_t i = 0; i < TXN_MAX_PARAMS && t->params[i]; i++) {
		const struct entry *e = catalog_by_id(t->portal->catalog, t->params[i]);

		if (e)
			return e->gateway;
	}
	return NULL;
}

void audit_log(const struct txn *t)
{
	vec_foreach (const struct txn_event *, e, &t->events)
		log_info("changed", kv_str("what", e->what), kv_str("user", t->caller.user),
			kv_str("api", e->api), kv_str("subject", e->subject),
			kv_str("data", json_text(t->arena, e->data)));
	if (t->events.n == 0 && t->changes.n > 0 && t->request && t->caller.user &&
		t->response.status < 400)
		log_info("changed", kv_str("what", t->request->method),
			kv_str("user", t->caller.user), kv_str("api", api_of_path(t)),
			kv_str("subject", t->request->path));
}
