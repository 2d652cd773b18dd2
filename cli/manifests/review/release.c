#include "cli/manifests/review/release.h"

#include <string.h>

#include "api-svc/image/pinned.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define CODE "UpgradeNotSupported"
#define GUIDE " (docs/how-to/upgrade.md#older-installations)"

static struct ref status_ref(const struct cluster *c)
{
	return (struct ref){ KIND_CONFIG_MAP, c->system_ns, CONF_STATUS };
}

/* Returns the running operator's version. Releases before 0.10.0 state none, which gives NULL. */
static const char *operator_version(const struct cluster *c)
{
	return json_get_str(json_get(cluster_get(c, status_ref(c)), "data"), CONF_STATUS_VERSION);
}

bool release_is_previous(const struct cluster *c)
{
	return str_eq(operator_version(c), APIM_PREVIOUS_VERSION);
}

void release_review_operator(const struct review *r)
{
	const char *version = operator_version(r->cluster);
	struct review of_status = *r;

	of_status.object = status_ref(r->cluster);
	if (cluster_get(r->cluster, of_status.object) &&
		(!version || strverscmp(version, APIM_PREVIOUS_VERSION) < 0))
		review_add(&of_status, TOOLKIT_ERROR, CODE,
			"the operator is older than " APIM_PREVIOUS_VERSION
			", so its gateways could miss revocations during an upgrade to " APIM_VERSION
			"; upgrade to " APIM_PREVIOUS_VERSION
			" first, with the apictl of that version" GUIDE);
}

const char *release_runtime_image(const struct cluster *c)
{
	const struct json *deployment =
		cluster_get(c, (struct ref){ KIND_DEPLOYMENT, c->system_ns, "api-svc" });
	const struct json *container = pod_member(
		json_path(deployment, "spec", "template", NULL), "containers", "api-svc");

	json_foreach (variable, json_get(container, "env"))
		if (str_eq(json_get_str(variable, "name"), "RUNTIME_IMAGE"))
			return json_get_str(variable, "value");
	return NULL;
}

/* The annotation describes only the newest template, so the rollout must have ended, too. */
static bool pods_run_runtime(const struct json *deployment, const char *runtime)
{
	const struct json *status = json_get(deployment, "status");

	return str_eq(meta_annotation(deployment, ANNOTATION_RUNTIME), runtime) &&
	       json_get_int(status, "observedGeneration", 0) >= meta_generation(deployment) &&
	       json_get_int(status, "updatedReplicas", 0) >= json_get_int(status, "replicas", 0);
}

void release_review_gateway(struct review *r, const struct inputs *in)
{
	const struct json *deployment =
		cluster_get(r->cluster, (struct ref){ KIND_DEPLOYMENT, in->ns, in->name });
	const struct json *programmed = status_condition(in->world->root, COND_PROGRAMMED);
	const bool is_own =
		str_eq(meta_label(deployment, LABEL_OWNER_KIND), kind_info(r->object.kind)->token);

	if (!is_own || !release_is_previous(r->cluster))
		return;
	if (!pods_run_runtime(deployment, in->conf.runtime_image) ||
		str_eq(json_get_str(programmed, "reason"), REASON_IMAGE_WITHOUT_DOCUMENTS))
		review_add(r, TOOLKIT_ERROR, CODE,
			"its pods may be older than " APIM_PREVIOUS_VERSION
			", and could miss revocations during the upgrade; wait until the operator has replaced them, "
			"and resolve any problem in the status" GUIDE);
}
