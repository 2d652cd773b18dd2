#include "api-svc/validate/namesake.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static enum kind other_kind(const struct inputs *in)
{
	return in->is_shared_gateway ? KIND_API : KIND_SHARED_GATEWAY;
}

static bool other_has_service(const struct inputs *in)
{
	const struct json *service = world_get(in->world, KIND_SERVICE, in->ns, in->name);

	return str_eq(meta_label(service, LABEL_OWNER_KIND), kind_info(other_kind(in))->token);
}

/* An API looks for a SharedGateway only if that has taken the Service, so that other APIs need no
 * further request. */
void namesake_need(const struct inputs *in, struct needs *n)
{
	if (in->is_shared_gateway || other_has_service(in))
		need_input(n, other_kind(in), in->ns, in->name);
}

static int64_t created_s(const struct json *object)
{
	int64_t seconds;

	return clock_parse(
		       json_str(json_path(object, "metadata", "creationTimestamp", NULL)), &seconds)
		       ? seconds
		       : 0;
}

/* The Service decides before the creation time does, because a restore changes that time. */
void namesake_read(struct inputs *in)
{
	const struct json *other = world_get(in->world, other_kind(in), in->ns, in->name);

	if (!other || inputs_have_child(in, KIND_SERVICE) || inputs_own_child(in, KIND_SERVICE))
		return;
	if (other_has_service(in) || created_s(other) <= created_s(in->world->root))
		inputs_problem(in, PROBLEM_INVALID, REASON_NAME_CONFLICT,
			"metadata.name: %s \"%s\" already has this name, and both need it for their Service; create this %s again with another name",
			kind_info(other_kind(in))->kind, in->name,
			kind_info(in->world->root_ref.kind)->kind);
}
