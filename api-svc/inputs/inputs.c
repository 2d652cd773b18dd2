#include "api-svc/inputs/inputs.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MESSAGE_MAX = 1000
};

void inputs_problem(
	struct inputs *in, enum problem_kind kind, const char *reason, const char *fmt, ...)
{
	struct problem *p = arena_alloc(in->arena, sizeof(*p));
	char text[2 * MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	*p = (struct problem){ kind, reason, arena_dup(in->arena, text) };
	vec_add(in->arena, &in->problems, p);
}

struct problem inputs_problems(const struct inputs *in, enum problem_kind kind)
{
	struct problem all = { .kind = kind };

	vec_foreach (const struct problem *, p, &in->problems) {
		if (p->kind != kind)
			continue;
		if (!all.message)
			all = *p;
		else if (strlen(all.message) + strlen(p->message) < MESSAGE_MAX &&
			 !strstr(all.message, p->message))
			all.message = arena_printf(in->arena, "%s. %s", all.message, p->message);
	}
	return all;
}

bool inputs_are_valid(const struct inputs *in)
{
	vec_foreach (const struct problem *, p, &in->problems)
		if (p->kind != PROBLEM_TOLERATED)
			return false;
	return (in->scanned || in->is_shared_gateway) && !findings_fatal(&in->findings);
}

void inputs_withhold(struct inputs *in, const char *what, const char *name)
{
	/* Shared pods do not load a member without its credentials. */
	inputs_problem(in, in->api.shared_gateway ? PROBLEM_UNRESOLVED : PROBLEM_TOLERATED,
		REASON_REF_NOT_PERMITTED,
		"%s \"%s\": image %s gets no credentials; ask the operator's administrator to add its "
		"repository to imagesWithCredentials in ConfigMap \"%s\", or remove spec.image",
		what, name, in->api.image, conf_object_name(CONF_CONTROLLER));
}

bool inputs_have_child(const struct inputs *in, enum kind kind)
{
	json_foreach (c, json_path(in->world->root, "status", "children", NULL))
		if (kind_by_name(json_get_str(c, "kind")) == kind)
			return true;
	return false;
}

/* A route of the former mode needs its configuration until it is replaced. */
bool inputs_use(const struct inputs *in, enum conf_object o)
{
	switch (o) {
	case CONF_KANIKO:
	case CONF_ANALYTICS:
		return false;
	case CONF_INGRESS:
		return in->conf.mode == OPERATOR_INGRESS || in->api.ingress_hostname ||
		       inputs_have_child(in, KIND_INGRESS);
	case CONF_ROUTE:
		return in->conf.mode == OPERATOR_ROUTE || inputs_have_child(in, KIND_ROUTE);
	case CONF_ISTIO:
		return in->conf.mode == OPERATOR_ISTIO ||
		       inputs_have_child(in, KIND_VIRTUAL_SERVICE);
	case CONF_GATEWAY:
		return in->conf.mode == OPERATOR_GATEWAY || in->api.http_route.is_set ||
		       inputs_have_child(in, KIND_HTTP_ROUTE);
	case CONF_CONTROLLER:
	case CONF_APIM:
	case CONF_REGISTRY:
	case CONF_HPA:
	case CONF_MOUNTS:
	case CONF_OBJECTS:
		break;
	}
	return true;
}

const struct json *inputs_own_child(const struct inputs *in, enum kind kind)
{
	const struct json *child = world_get(in->world, kind, in->ns, in->name);
	const char *owner_kind = kind_info(in->world->root_ref.kind)->token;

	if (!str_eq(meta_label(child, LABEL_OWNER_KIND), owner_kind) ||
		!str_eq(meta_label(child, LABEL_OWNER), in->name))
		return NULL;
	return child;
}

bool inputs_are_unsettled(const struct inputs *in)
{
	return status_condition(in->world->root, COND_RECONCILING) ||
	       status_condition(in->world->root, COND_STALLED);
}
