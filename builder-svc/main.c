/* builder-svc: builds each API's image with a Kaniko Job, unless the registry has it already.
 *
 * consumes   BuildRequested   build.request.>
 * consumes   ResourceChanged  job.>
 * publishes  BuildRequested   build.request.>
 * publishes  ImageReady       build.result.image-ready.>
 * publishes  BuildFailed      build.result.failed.>
 * publishes  ResourceChanged  build.result.>
 * publishes  CloudEvent       evt.build.>
 */
#include <stddef.h>

#include "builder-svc/observe.h"
#include "builder-svc/reconcile.h"
#include "builder-svc/registry/amazon.h"
#include "lib/svc/service.h"

static const char *const environment[] = { "BUILD_PARALLELISM", "KANIKO_IMAGE", "TOOLKIT_IMAGE",
	"RUNTIME_IMAGE", ECR_ENDPOINT_ENV, NULL };

static const struct service builder_svc = {
	.name = "builder-svc",
	.about =
		"builds the image of each API with a Kaniko Job, unless the registry already has it",
	.env = environment,
	.needs = build_needs,
	.observe = build_observe,
	.reconcile = build_reconcile,
	.serial = SERIAL_IN_CLUSTER, /* each reconcile counts the running Jobs */
	.show_refusal = build_show_refusal,
};

int main(int argc, char **argv)
{
	return service_main(&builder_svc, argc, argv);
}
