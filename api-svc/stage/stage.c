#include "api-svc/stage/stage.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/stage/reports.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define ANNOTATION_STAGE "apim.wso2.com/stage"
#define ANNOTATION_DOCUMENTS "apim.wso2.com/documents-sha256"
#define ANNOTATION_LISTENERS "apim.wso2.com/listeners" /* a change of nginx.conf rolls the pods */
#define ANNOTATION_UNCONFIRMED "apim.wso2.com/replaces-unconfirmed"
#define STAGE_FOLDER "/etc/gateway/stage"

enum {
	TEMPLATE_DIGITS = 10,
};

static const char *image_id(const struct image *image)
{
	return image->digest ? image->digest : image->ref;
}

static const char *stage_revision(
	const struct inputs *in, const struct build *b, const struct image *image)
{
	struct arena *a = in->arena;
	const char *text = arena_printf(a, "%s\n%s", image_id(image), b->stage);

	/* Include the variables that override backend URLs. */
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (strstr(e->name, "_endpoint_"))
			text = arena_printf(a, "%s\n%s=%s", text, e->name, e->value);
	return arena_dupn(a, sha256_hex(a, text, strlen(text)), STAGE_REVISION_DIGITS);
}

struct stage stage_make(const struct inputs *in, const struct build *b, const struct image *image)
{
	return (struct stage){ .text = b->stage,
		.revision = stage_revision(in, b, image),
		.documents_sha256 = build_image_documents(in, b),
		.is_policy_update = false };
}

static const char *entry_get(struct arena *a, const struct json *data, const char *entry)
{
	const char *text = json_get_str(data, entry);
	size_t n;

	return text ? base64_decode(a, text, strlen(text), &n) : NULL;
}

void stage_entry_set(struct arena *a, struct json *data, const char *entry, const char *text)
{
	if (text)
		json_set_str(a, data, entry, base64_encode(a, text, strlen(text)));
}

static const char *entry_name(struct arena *a, const char *name, bool is_candidate)
{
	return is_candidate && !str_starts(name, STAGE_BUNDLE_PREFIX)
		       ? arena_printf(a, STAGE_CANDIDATE_PREFIX "%s", name)
		       : name;
}

/* Returns the further files of a member's revision, or NULL if the data has no bundle for it. */
static const struct json *files_read(
	struct arena *a, const struct json *data, const char *documents_sha256, bool is_candidate)
{
	const char *bundle = arena_printf(a, STAGE_BUNDLE_PREFIX "%.64s", documents_sha256);
	const char *const names[] = { bundle, STAGE_ENVIRONMENT, STAGE_BASE_PATHS, STAGE_NESTING,
		STAGE_BACKENDS };
	struct json *files = json_object(a);

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		json_share_str(
			a, files, names[i], json_get(data, entry_name(a, names[i], is_candidate)));
	return json_get(files, bundle) ? files : NULL;
}

struct stage stage_of_data(struct arena *a, const struct json *data, bool is_candidate)
{
	struct stage stage = {
		.text = entry_get(a, data, is_candidate ? STAGE_CANDIDATE : STAGE_ACCEPTED),
		.revision =
			entry_get(a, data, entry_name(a, STAGE_ACCEPTED_REVISION, is_candidate)),
		.documents_sha256 =
			entry_get(a, data, entry_name(a, STAGE_DOCUMENTS, is_candidate)),
	};

	/* Only a member's candidate can have other documents than the accepted stage. */
	if (stage.documents_sha256)
		stage.files = files_read(a, data, stage.documents_sha256, is_candidate);
	else
		stage.documents_sha256 = entry_get(a, data, STAGE_DOCUMENTS);
	return stage;
}

void stage_to_data(struct arena *a, const struct stage *stage, bool is_candidate, struct json *data)
{
	stage_entry_set(a, data, is_candidate ? STAGE_CANDIDATE : STAGE_ACCEPTED, stage->text);
	stage_entry_set(
		a, data, entry_name(a, STAGE_ACCEPTED_REVISION, is_candidate), stage->revision);
	stage_entry_set(a, data, entry_name(a, STAGE_DOCUMENTS, is_candidate && stage->files),
		stage->documents_sha256);
	json_foreach (file, stage->files)
		json_share_str(a, data, entry_name(a, json_key(file), is_candidate), file);
}

const char *stage_file(struct arena *a, const struct stage *stage, const char *name)
{
	return entry_get(a, stage->files, name);
}

struct stage stage_of_secret(const struct inputs *in, const struct json *secret)
{
	const struct json *data = json_get(secret, "data");
	const bool has_candidate = json_get(data, STAGE_CANDIDATE) != NULL;
	struct stage stage = stage_of_data(in->arena, data, has_candidate);

	stage.is_policy_update = has_candidate && meta_annotation(secret, ANNOTATION_POLICY_UPDATE);
	return stage;
}

static const struct json *live_template(const struct inputs *in)
{
	return json_path(
		world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec", "template", NULL);
}

static void file_add(struct pod *pod, struct json *items, const char *path, const char *annotation,
	const char *text)
{
	struct arena *a = pod->arena;

	json_set_str(a, pod->annotations, annotation, text);
	json_add(items, json_format(a, "{'path':%s,'fieldRef':{'apiVersion':'v1','fieldPath':%s}}",
				path, arena_printf(a, "metadata.annotations['%s']", annotation)));
}

/* Puts the stage into annotations of the pod template, and mounts them as files with the downward
 * API. Every edit then replaces the pods. */
void stage_fill_template(const struct stage *stage, struct pod *pod)
{
	struct json *items = json_array(pod->arena);

	file_add(pod, items, STAGE_ACCEPTED, ANNOTATION_STAGE, stage->text);
	if (stage->documents_sha256)
		file_add(
			pod, items, STAGE_DOCUMENTS, ANNOTATION_DOCUMENTS, stage->documents_sha256);
	pod_mount(pod,
		json_format(pod->arena, "{'name':%s,'downwardAPI':{'items':%j}}", POD_STAGE_VOLUME,
			items),
		STAGE_FOLDER, NULL);
	pod_add_variable(pod, "GATEWAY_REVISION", stage->revision);
}

/* Returns the name of the last Secret whose new settings no pod could confirm, or NULL. Putting
 * that name into the pod template forces a rollout. */
static const char *unconfirmed_secret(const struct inputs *in)
{
	const char *name = stage_live_secret(in);
	const struct json *secret = world_get(in->world, KIND_SECRET, in->ns, name);

	if (str_eq(meta_annotation(secret, ANNOTATION_CANDIDATE), CANDIDATE_UNCONFIRMED))
		return name;
	return meta_annotation(live_template(in), ANNOTATION_UNCONFIRMED);
}

void stage_fill(
	const struct inputs *in, const struct build *b, const struct image *image, struct pod *pod)
{
	const struct stage stage = stage_make(in, b, image);
	struct arena *a = in->arena;

	json_set_str(a, pod->annotations, ANNOTATION_DOCUMENTS, stage.documents_sha256);
	json_set_str(a, pod->annotations, ANNOTATION_UNCONFIRMED, unconfirmed_secret(in));
	json_set_str(
		a, pod->annotations, ANNOTATION_LISTENERS, contract_listener_text(a, b->contract));
	/* stage_name_secret adds the Secret to this volume once the pod is complete. */
	pod->stage = json_format(a, "{'name':%s}", POD_STAGE_VOLUME);
	pod_mount(pod, pod->stage, STAGE_FOLDER, NULL);
}

const char *stage_name_secret(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;
	const char *name;

	if (!pod->stage)
		return NULL;
	name = names_stage(a, in->name, arena_dupn(a, pod_sha256(pod), TEMPLATE_DIGITS));
	json_set(a, pod->stage, "secret", json_format(a, "{'secretName':%s}", name));
	return name;
}

const char *stage_live_secret(const struct inputs *in)
{
	const char *name = pod_stage_secret(live_template(in));

	return name && str_starts(name, names_stage(in->arena, in->name, "")) ? name : NULL;
}

bool stage_secret_is_live(const struct inputs *in, const char *name)
{
	return str_eq(name, stage_live_secret(in)) || gateways_find_by_secret(in, name);
}

struct stage stage_of_template(const struct inputs *in)
{
	return (struct stage){ .text = meta_annotation(live_template(in), ANNOTATION_STAGE),
		.documents_sha256 = meta_annotation(live_template(in), ANNOTATION_DOCUMENTS) };
}

const char *stage_of_deployment(const struct inputs *in)
{
	const char *name = in->gateways.routed
				   ? names_member(in->arena, in->name, in->gateways.routed)
				   : stage_live_secret(in);

	return name ? stage_of_secret(in, world_get(in->world, KIND_SECRET, in->ns, name)).text
		    : stage_of_template(in).text;
}

void stage_record(struct plan *p, const char *rolled_out)
{
	json_set_str(p->arena, p->status, "revision",
		rolled_out ? rolled_out
			   : json_str(json_path(p->world->root, "status", "revision", NULL)));
}
