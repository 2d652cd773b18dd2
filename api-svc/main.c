/* api-svc: requests an image for each API, and rolls out its gateway and autoscaler when
 * builder-svc reports image-ready.
 *
 * consumes   ResourceChanged  cr.api.>
 * consumes   ResourceChanged  cr.sharedgateway.>
 * consumes   ImageReady       build.result.image-ready.>
 * consumes   BuildFailed      build.result.failed.>
 * consumes   ResourceChanged  build.result.>
 * publishes  BuildRequested   build.request.>
 * publishes  CloudEvent       evt.api.>
 * publishes  CloudEvent       evt.deploy.>
 */
#include "api-svc/reconcile.h"
#include "api-svc/workload/metrics.h"
#include "lib/svc/service.h"

static const char *const env[] = { "TOOLKIT_IMAGE", "RUNTIME_IMAGE", "KANIKO_IMAGE", NULL };

static const struct service api_svc = {
	.name = "api-svc",
	.about = "reconciles APIs into running gateways",
	.env = env,
	.needs = api_needs,
	.observe = metrics_scrape,
	.reconcile = api_reconcile,
};

int main(int argc, char **argv)
{
	return service_main(&api_svc, argc, argv);
}
