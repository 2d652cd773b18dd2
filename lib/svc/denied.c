#include "lib/svc/denied.h"

#include <string.h>

#include "lib/api/access/binding.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	MAX_COMMANDS = 4096,
	QUIET_ATTEMPTS = 6, /* attempts before a denial is reported; they take about five seconds */
};

bool denied_by_role(const struct err *err)
{
	return err->code == ERR_DENIED && strstr(err->msg, "\" cannot ") &&
	       strstr(err->msg, " is forbidden: User ");
}

bool denied_is_recent(const struct err *err, unsigned int attempt)
{
	return denied_by_role(err) && attempt <= QUIET_ATTEMPTS;
}

bool denied_after_deletion(const struct world *w, const struct err *err)
{
	return (!w->root || meta_deleting(w->root)) && denied_by_role(err);
}

const char *denied_commands(const struct world *w)
{
	struct str text;

	str_init(&text, w->arena, MAX_COMMANDS);
	vec_foreach (const struct ref *, r, &w->moved)
		if (r->kind == KIND_ROLE_BINDING && str_starts(r->name, BINDING_PREFIX))
			str_addf(&text, "%s%s", str_empty(text.ptr) ? "" : "; ",
				binding_command(w->arena, w->system_ns,
					r->name + strlen(BINDING_PREFIX), r->ns));
	return str_empty(text.ptr) ? NULL : text.ptr;
}

/* Returns a status with the reason Forbidden. No input could be read, so the rest of the stored
 * status is kept. */
static struct json *denied_status(struct plan *p, const char *message)
{
	const struct json *before = json_get(p->world->root, "status");
	struct json *status;
	struct json *conditions;

	if (before)
		p->status = json_dup(p->arena, before);
	plan_check(p, check_again(check_failed(p->arena, COND_PROGRAMMED, "Forbidden",
					  PATIENCE_LATE, "%s", message),
			      PLAN_POLL_S));
	plan_readiness(p);
	status =
		plan_status_json(p, json_get(before, "dependencies"), json_get(before, "children"));
	conditions = json_dup(p->arena, json_get(status, "conditions"));
	json_foreach (c, json_get(before, "conditions")) {
		const char *type = json_get_str(c, "type");

		if (!plan_condition_get(p, type) && !str_eq(type, COND_STALLED) &&
			!str_eq(type, COND_RECONCILING))
			json_add(conditions, json_dup(p->arena, c));
	}
	json_set(p->arena, status, "conditions", conditions);
	return status;
}

bool denied_show(struct runtime *rt, const struct world *w, const struct err *denial)
{
	const char *commands = denied_commands(w);
	struct plan *p = plan_new(w->arena, w);
	const struct json *status;
	const char *message;
	struct err err;

	if (!plan_has_status(p) || denial->code != ERR_DENIED)
		return false;
	if (commands)
		message = arena_printf(w->arena,
			"the operator lacks rights in namespace \"%s\"; ask an administrator to run: %s",
			w->root_ref.ns, commands);
	else if (denied_by_role(denial) && w->attempt > QUIET_ATTEMPTS)
		message = arena_printf(w->arena,
			"%s; apply deploy/controller-artifacts, and compare the RoleBinding with: %s",
			denial->msg,
			binding_command(w->arena, w->system_ns, rt->service->name, w->root_ref.ns));
	else
		return false;
	status = denied_status(p, message);
	if (runtime_publish(rt, p, &err) && runtime_status_write(rt, p, status, &err))
		return true;
	log_error("missing rights not shown in the status", kv_str("err", err.msg));
	return false;
}
