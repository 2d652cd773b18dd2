#include "api-svc/image/runtime.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"

void image_runtime_report(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	const struct json *image = json_get(p->status, "image");
	const bool is_pinned = in->api.image || in->api.rollback_to;

	if (!is_pinned || !image || plan_check_get(p, COND_IMAGE_OUTDATED) ||
		str_eq(json_get_str(image, "runtimeImage"), in->conf.runtime_image))
		return;
	plan_check(p,
		check_failed(p->arena, COND_IMAGE_OUTDATED, REASON_RUNTIME_UNKNOWN, PATIENCE_NONE,
			"the image of %s is not known to have the operator's runtime, so it may lack security updates of nginx; %s",
			in->api.image ? "spec.image" : "spec.rollbackTo",
			in->api.image
				? "build it again with this operator, and name it with its tag"
				: "restore its documents and end the rollback"));
}
