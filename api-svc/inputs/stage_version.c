#include "api-svc/inputs/stage_version.h"

#include "api-svc/inputs/inputs.h"
#include "compiler/bundle.h"
#include "compiler/conf.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

int stage_version_of_image(const struct inputs *in, bool is_own_build)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);

	if (in->rollback)
		return (int)json_get_int(in->rollback, "stageVersion", 1);
	if (!in->api.image || is_own_build)
		return STAGE_VERSION;
	if (in->api.image_stage_version > 0)
		return (int)in->api.image_stage_version;
	/* Trust the recorded version, because an operator upgrade changes the expected tag. */
	if (str_eq(json_get_str(running, "ref"), in->api.image))
		return (int)json_get_int(running, "stageVersion", 1);
	return 1;
}

void stage_version_refuse(struct inputs *in, struct stage_need need)
{
	if (in->rollback)
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s is not supported by the image of %s, to which the API is rolled back; "
			"choose a newer image of status.history, or restore its documents and end the rollback",
			need.setting, json_get_str(in->rollback, "time"));
	else if (in->api.image_stage_version > 0)
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s needs an image with stageVersion %d, and spec.imageStageVersion is %d; "
			"build the image again with this operator, and copy its status.image.stageVersion",
			need.setting, need.version, in->image_stage_version);
	else
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_TOO_OLD,
			"%s needs an image with stageVersion %d, which spec.image %s is not known to have; "
			"copy status.image.stageVersion of the API that built it to spec.imageStageVersion, or build the image again",
			need.setting, need.version, in->api.image);
}
