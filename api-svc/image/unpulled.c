#include "api-svc/image/unpulled.h"

#include "api-svc/image/pinned.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/api/build.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

void unpulled_need(const struct inputs *in, struct needs *n)
{
	deployment_need_missing_pods(in->world, n);
}

static const char *gateway_pull_failure(const struct inputs *in)
{
	return deployment_pull_failure(in->world, names_gateway_container(in->arena, in->name));
}

/* Explains why a pod cannot pull the API's image, or returns NULL. */
static const char *pull_failure(const struct inputs *in)
{
	if (pinned_image(in))
		return deployment_pull_failure(in->world, PINNED_CONTAINER);
	return in->is_shared_gateway ? NULL : gateway_pull_failure(in);
}

static const char *runtime_pull_failure(const struct inputs *in)
{
	const char *failure = deployment_pull_failure(in->world, PINNED_COPIER);

	return failure ? failure : gateway_pull_failure(in);
}

static const char *running_image_get(const struct inputs *in, const char *member)
{
	return json_str(json_path(in->world->root, "status", "image", member, NULL));
}

const char *unpulled_digest(const struct inputs *in)
{
	return pull_failure(in) ? running_image_get(in, "digest") : NULL;
}

bool unpulled_can_be_rebuilt(const struct inputs *in)
{
	const struct build_record r =
		build_record_read(in->arena, world_get(in->world, KIND_CONFIG_MAP, in->ns,
						     names_dockerfile(in->arena, in->name)));
	const struct build_recipe *recipe = r.request.recipe;

	if (!recipe || !str_eq(r.request.image, running_image_get(in, "ref")))
		return false;
	/* Pods pull by digest, and another builder produces another one. */
	if (r.is_answered && r.result.digest &&
		!str_eq(r.result.digest, running_image_get(in, "digest")))
		return false;
	/* builder-svc builds only with the operator's current images. */
	return str_eq(recipe->runtime_image, in->conf.runtime_image) &&
	       str_eq(recipe->toolkit_image, in->conf.toolkit_image);
}

static const char *remedy_text(const struct inputs *in)
{
	if (!pull_failure(in))
		return "push the operator's images again";
	if (unpulled_can_be_rebuilt(in))
		return "the operator builds it again";
	if (in->api.image || in->api.rollback_to)
		return "choose another one, because a pinned image is not built again";
	return "pods can start only after the last edit is accepted and built";
}

struct check unpulled_check(const struct inputs *in)
{
	const char *failure = pull_failure(in) ? pull_failure(in) : runtime_pull_failure(in);
	struct check c = CHECK_NONE;

	if (!deployment_is_short(world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name)))
		return c;
	if (failure)
		c = check_failed(in->arena, COND_REPLICAS_AVAILABLE, REASON_IMAGE_PULL_FAILED,
			PATIENCE_LATE,
			"a pod does not start, because %s. If the registry has pruned the image, %s",
			failure, remedy_text(in));
	return check_again(c, PLAN_POLL_S);
}
