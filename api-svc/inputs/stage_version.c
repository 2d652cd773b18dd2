#include "api-svc/inputs/stage_version.h"

#include "api-svc/inputs/inputs.h"
#include "compiler/bundle.h"
#include "compiler/conf.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	HASH_DIGITS = 12, /* at the end of an image's tag */
};

int stage_version_of_image(const struct inputs *in, bool is_own_build)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);

	if (in->rollback.entry)
		return (int)json_get_int(in->rollback.entry, "stageVersion", 1);
	if (!in->api.image || is_own_build)
		return STAGE_VERSION;
	if (in->api.image_stage_version > 0)
		return (int)in->api.image_stage_version;
	/* Trust the recorded version, because an operator upgrade changes the expected tag. */
	if (str_eq(json_get_str(running, "ref"), in->api.image))
		return (int)json_get_int(running, "stageVersion", 1);
	return 1;
}

/* Returns whether spec.image has just changed to a tag that ends in a hash, like the tags that the
 * operator builds. This is called only if the tag is not the expected one, so such an image was
 * built from other inputs. */
static bool image_is_of_other_inputs(const struct inputs *in)
{
	const char *name = arena_dupn(in->arena, in->api.image, strcspn(in->api.image, "@"));
	const char *dash = strrchr(name, '-');

	return dash && strlen(dash + 1) == HASH_DIGITS &&
	       strspn(dash + 1, "0123456789abcdef") == HASH_DIGITS &&
	       !str_eq(json_str(json_path(in->world->root, "status", "image", "ref", NULL)),
		       in->api.image);
}

void stage_version_refuse(struct inputs *in, struct stage_need need)
{
	if (in->rollback.entry)
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s is not supported by the image of %s, to which the API is rolled back; "
			"choose a newer image of status.history, or restore its documents and end the rollback",
			need.setting, json_get_str(in->rollback.entry, "time"));
	else if (in->api.image_stage_version > 0)
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s needs an image with stageVersion %d, and spec.imageStageVersion is %d; "
			"build the image again with this operator, and copy its status.image.stageVersion",
			need.setting, need.version, in->image_stage_version);
	else if (image_is_of_other_inputs(in))
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_MISMATCH,
			"spec.image %s does not have the tag of this API's documents, overlays and hooks; apply those that it was built from. "
			"If they are the same and another version of the operator built it, copy status.image.stageVersion "
			"of that API to spec.imageStageVersion: %s needs an image with stageVersion %d",
			in->api.image, need.setting, need.version);
	else
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s needs an image with stageVersion %d, which spec.image %s is not known to have; "
			"copy status.image.stageVersion of the API that built it to spec.imageStageVersion, or build the image again",
			need.setting, need.version, in->api.image);
}
