#include "api-svc/image/pinned.h"

#include <sysexits.h>

#include "api-svc/image/pull_secret.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define COPIER_VOLUME "apim-copier"
#define COPIER_VOLUME_SIZE "4Mi" /* the program has about 1 MB */
#define COPIER_IN_RUNTIME "/usr/bin/gateway-copy"
#define COPIER_FOLDER "/" COPIER_VOLUME
#define COPIER_PROGRAM COPIER_FOLDER "/gateway-copy"

#define DOCUMENTS_VOLUME "apim-documents"
#define DOCUMENTS_FOLDER "/" DOCUMENTS_VOLUME
#define DOCUMENTS_FILE DOCUMENTS_FOLDER "/documents.jsonl"

const char *runtime_of_deployment(const struct inputs *in)
{
	return meta_annotation(inputs_own_child(in, KIND_DEPLOYMENT), ANNOTATION_RUNTIME);
}

void runtime_fill(const struct inputs *in, struct pod *pod)
{
	const struct vec secrets = pull_secret_names_of_runtime(in);
	const char *image = in->conf.runtime_image;

	pod_add_pull_secrets(pod, &secrets);
	json_set_str(in->arena, pod->gateway, "image",
		conf_image_on_nodes(in->arena, &in->conf.registry, image));
	/* A pod must start without the registry, unless the image's tag is meant to move. */
	json_set_str(in->arena, pod->gateway, "imagePullPolicy",
		image && str_ends(image, ":latest") ? "Always" : "IfNotPresent");
}

/* Returns an init container with the image of `source`. It gets none of the gateway's variables and
 * volumes. */
static struct json *init_container(const struct pod *pod, const char *name,
	const struct json *source, const struct json *command, const struct json *mounts)
{
	return json_format(pod->arena,
		"{'name':%s,'image':%j,'imagePullPolicy':%j,'command':%j,'volumeMounts':%j,"
		"'resources':%j,'securityContext':%j,'terminationMessagePolicy':'FallbackToLogsOnError'}",
		name, json_get(source, "image"), json_get(source, "imagePullPolicy"), command,
		mounts, json_get(pod->gateway, "resources"),
		json_get(pod->gateway, "securityContext"));
}

static struct json *copier_container(const struct pod *pod)
{
	return init_container(pod, PINNED_COPIER, pod->gateway,
		json_format(pod->arena, "[%s,%s,%s]", COPIER_IN_RUNTIME, COPIER_IN_RUNTIME,
			COPIER_PROGRAM),
		json_format(
			pod->arena, "[{'name':%s,'mountPath':%s}]", COPIER_VOLUME, COPIER_FOLDER));
}

static struct json *documents_container(const struct pod *pod, const struct json *source)
{
	return init_container(pod, PINNED_CONTAINER, source,
		json_format(
			pod->arena, "[%s,%s,%s]", COPIER_PROGRAM, BUNDLE_IN_IMAGE, DOCUMENTS_FILE),
		json_format(pod->arena,
			"[{'name':%s,'mountPath':%s,'readOnly':true},{'name':%s,'mountPath':%s}]",
			COPIER_VOLUME, COPIER_FOLDER, DOCUMENTS_VOLUME, DOCUMENTS_FOLDER));
}

static void volumes_add(struct pod *pod)
{
	struct json *copier = pod_scratch_volume(pod, COPIER_VOLUME);

	/* Some nodes mount their disks with noexec, but the kubelet's own tmpfs can run programs.
	 */
	json_set(pod->arena, copier, "emptyDir",
		json_format(pod->arena, "{'medium':'Memory','sizeLimit':%s}", COPIER_VOLUME_SIZE));
	json_add(pod->volumes, copier);
	pod_mount(pod, pod_scratch_volume(pod, DOCUMENTS_VOLUME), DOCUMENTS_FOLDER, NULL);
	pod_add_variable(pod, "GATEWAY_BUNDLE", DOCUMENTS_FILE);
}

void pinned_fill(const struct inputs *in, struct pod *pod)
{
	const struct json *source = NULL;
	struct json *all = json_array(in->arena);

	json_foreach (container, json_get(pod->spec, "initContainers")) {
		const char *name = json_get_str(container, "name");

		if (str_eq(name, PINNED_CONTAINER))
			source = container;
		else if (!str_eq(name, PINNED_COPIER))
			json_add(all, json_dup(in->arena, container));
	}
	if (!source)
		volumes_add(pod);
	struct json *documents = documents_container(pod, source ? source : pod->gateway);

	runtime_fill(in, pod);
	json_add(all, copier_container(pod));
	json_add(all, documents);
	json_set(in->arena, pod->spec, "initContainers", all);
}

/* ---- failures ---- */

const char *pinned_image(const struct inputs *in)
{
	const struct json *template = json_path(
		world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec", "template", NULL);

	return json_get_str(pod_member(template, "initContainers", PINNED_CONTAINER), "image");
}

static const char *remedy_text(const struct inputs *in)
{
	if (!inputs_are_valid(in))
		return "correct the API, so that it gets another image";
	if (in->rollback.entry && in->api.rollback_to)
		return "roll back to another image, or end the rollback";
	return "set spec.image to an image that the operator has built from the API's documents and hooks, or remove the field";
}

struct check pinned_check(const struct inputs *in)
{
	const struct failure f = deployment_failure(in->world);
	const char *image = pinned_image(in);

	if (!image)
		return CHECK_NONE;
	if (f.exit_code == EX_NOINPUT && str_eq(f.container, PINNED_CONTAINER))
		return check_failed(in->arena, COND_PROGRAMMED, REASON_IMAGE_WITHOUT_DOCUMENTS,
			PATIENCE_NONE,
			"image %s has no documents in " BUNDLE_IN_IMAGE
			", so no new pod starts; the old pods keep serving, and may miss revocations and policies; %s",
			image, remedy_text(in));
	/* The launcher exits with this code for nothing else. */
	if (f.exit_code == EX_CONFIG &&
		str_eq(f.container, names_gateway_container(in->arena, in->name)))
		return check_failed(in->arena, COND_PROGRAMMED, REASON_IMAGE_MISMATCH,
			PATIENCE_NONE,
			"image %s has other documents or hooks than expected, so no new pod starts; %s",
			image, remedy_text(in));
	return CHECK_NONE;
}
