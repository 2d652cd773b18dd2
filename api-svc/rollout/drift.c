#include "api-svc/rollout/drift.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

void drift_announce(struct plan *p, const struct inputs *in, const struct json *live)
{
	struct child recorded;

	if (!live || !world_child(p->world, KIND_DEPLOYMENT, in->name, &recorded) ||
		str_eq(recorded.version, child_version(p->arena, KIND_DEPLOYMENT, live)))
		return;
	/* The operator writes with server-side apply, so an "Update" of the containers was made by
	 * someone else. */
	json_foreach (manager, json_path(live, "metadata", "managedFields", NULL))
		if (str_eq(json_get_str(manager, "operation"), "Update") &&
			json_path(manager, "fieldsV1", "f:spec", "f:template", "f:spec",
				"f:containers", NULL)) {
			plan_event(p, "Warning", REASON_DEPLOYMENT_EDITED,
				"the Deployment was edited, and the operator restored the fields that it sets. To run the previous "
				"image use apictl rollback %s -n %s; to change resources set spec.resources of the "
				"API",
				in->name, in->ns);
			return;
		}
}

static const struct json *list_find(const struct json *list, const char *key, const char *value)
{
	json_foreach (element, list)
		if (str_eq(json_get_str(element, key), value))
			return element;
	return NULL;
}

static const struct json *gateway_container(const struct inputs *in, const struct json *deployment)
{
	return list_find(json_path(deployment, "spec", "template", "spec", "containers", NULL),
		"name", names_gateway_container(in->arena, in->name));
}

/* Returns whether the gateway reads the variable. Other variables, such as those that Reloader
 * adds, are harmless. */
static bool variable_has_effect(const char *name)
{
	return name && (str_starts(name, "GATEWAY_") || strstr(name, "_endpoint_") ||
			       strstr(name, "_basic_"));
}

/* Describes an addition to the live container that affects the gateway, or returns NULL. */
static const char *addition_find(
	struct arena *a, const struct json *live, const struct json *wanted)
{
	static const char *const members[] = { "envFrom", "command", "args" };

	json_foreach (variable, json_get(live, "env")) {
		const char *name = json_get_str(variable, "name");

		if (variable_has_effect(name) && !list_find(json_get(wanted, "env"), "name", name))
			return arena_printf(a, "variable %.200s", name);
	}
	json_foreach (mount, json_get(live, "volumeMounts")) {
		const char *path = json_get_str(mount, "mountPath");

		if (path && str_starts(path, "/etc/gateway") &&
			!list_find(json_get(wanted, "volumeMounts"), "mountPath", path))
			return arena_printf(a, "mount %.200s", path);
	}
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (json_len(json_get(live, members[i])) > json_len(json_get(wanted, members[i])))
			return members[i];
	return NULL;
}

struct check drift_check(
	const struct inputs *in, const struct json *live, const struct json *wanted)
{
	const char *addition = addition_find(
		in->arena, gateway_container(in, live), gateway_container(in, wanted));

	if (addition)
		return check_failed(in->arena, COND_CONFIGURATION_VALID, REASON_DEPLOYMENT_EDITED,
			PATIENCE_NONE,
			"the gateway's container has %s, which the API does not set; remove it with kubectl edit deployment -n %s %s",
			addition, in->ns, in->name);
	return CHECK_NONE;
}
