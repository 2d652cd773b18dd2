#include "api-svc/status/foreign_services.h"

#include "api-svc/image/choice.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/workload/workload.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* The operator's own Services are excluded, because they select by the operator's labels. */
#define FOREIGN_SERVICES LABEL_MANAGED_BY "!=api-svc"

enum {
	/* A conflict is polled, because the watcher does not see foreign pods and Services. */
	RECHECK_S = 15,
};

static const char *foreign_pods_selector(const struct inputs *in)
{
	return arena_printf(in->arena, "app=%s," LABEL_GATEWAY "!=%s", in->name, in->name);
}

static bool has_foreign_pods(const struct inputs *in)
{
	const struct world_list *pods =
		world_list(in->world, KIND_POD, in->ns, foreign_pods_selector(in));

	return pods && pods->items.n > 0;
}

static bool has_deployment(const struct inputs *in)
{
	struct child recorded;

	return world_child(in->world, KIND_DEPLOYMENT, in->name, &recorded);
}

/* Returns whether a rollout is in progress that already passed the check at its start. */
static bool rollout_was_checked(const struct inputs *in)
{
	const struct json *root = in->world->root;

	return has_deployment(in) && in->world->moved.n > 0 &&
	       status_condition(root, COND_RECONCILING) &&
	       !str_eq(json_get_str(status_condition(root, COND_CONFIGURATION_VALID), "status"),
		       "False");
}

/* Requests the other pods with the gateway's label and, if there are any, the Services. An API with
 * an invalid name is skipped, because the name may not fit into a label selector. */
void foreign_services_need(const struct inputs *in, struct needs *n)
{
	if (!in->conf.deploy || !name_is_service(in->name) || rollout_was_checked(in) ||
		!(has_deployment(in) || image_may_exist(in)))
		return;
	need_recent_list(n, KIND_POD, in->ns, foreign_pods_selector(in), NULL);
	if (has_foreign_pods(in))
		need_recent_list(n, KIND_SERVICE, in->ns, FOREIGN_SERVICES, NULL);
}

/* Returns a message about the first conflicting Service, or NULL if there is none. */
static const char *conflict_find(const struct inputs *in)
{
	const struct world_list *services =
		world_list(in->world, KIND_SERVICE, in->ns, FOREIGN_SERVICES);

	if (!services)
		return NULL;
	vec_foreach (const struct object *, service, &services->items) {
		const struct json *selector = json_path(service->json, "spec", "selector", NULL);

		if (json_len(selector) == 1 && str_eq(json_get_str(selector, "app"), in->name))
			return arena_printf(in->arena,
				"Service \"%s\" selects other pods by the label app=%s, which the gateway's pods have, "
				"too: add a label of those other pods to its selector, or rename the API",
				service->ref.name, in->name);
	}
	return NULL;
}

void foreign_services_read(struct inputs *in)
{
	const char *conflict = conflict_find(in);

	if (conflict && !has_deployment(in))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SERVICE_CONFLICT, "%s", conflict);
}

struct check foreign_services_check(const struct inputs *in)
{
	const char *conflict = conflict_find(in);
	struct check c = CHECK_NONE;

	if (conflict && has_deployment(in))
		c = check_failed(in->arena, COND_CONFIGURATION_VALID, REASON_SERVICE_CONFLICT,
			PATIENCE_NONE, "%s", conflict);
	return check_again(c, conflict ? RECHECK_S : 0);
}
