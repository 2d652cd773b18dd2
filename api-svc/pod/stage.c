#include "api-svc/pod/stage.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define ANNOTATION_STAGE "apim.wso2.com/stage"
#define ANNOTATION_DOCUMENTS "apim.wso2.com/documents-sha256"

enum {
	REVISION_DIGITS = 16,
};

const char *stage_revision(
	const struct inputs *in, const struct build *b, const struct image *image)
{
	struct arena *a = in->arena;
	const char *text =
		arena_printf(a, "%s\n%s", image->digest ? image->digest : image->ref, b->stage);

	/* Variables can replace backends. */
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (strstr(e->name, "_endpoint_"))
			text = arena_printf(a, "%s\n%s=%s", text, e->name, e->value);
	return arena_dupn(a, sha256_hex(a, text, strlen(text)), REVISION_DIGITS);
}

static void file_add(struct pod *pod, struct json *items, const char *path, const char *annotation,
	const char *text)
{
	struct arena *a = pod->arena;

	json_set_str(a, pod->annotations, annotation, text);
	json_add(items, json_format(a, "{'path':%s,'fieldRef':{'apiVersion':'v1','fieldPath':%s}}",
				path, arena_printf(a, "metadata.annotations['%s']", annotation)));
}

/* A former image of this API has the scripts of its time, which the history does not keep. */
void stage_fill(
	const struct inputs *in, const struct build *b, const char *revision, struct pod *pod)
{
	struct json *items = json_array(in->arena);

	file_add(pod, items, "conf", ANNOTATION_STAGE, b->stage);
	if (!in->rollback)
		file_add(pod, items, "documents.sha256", ANNOTATION_DOCUMENTS, b->documents_sha256);
	pod_mount(pod, json_format(in->arena, "{'name':'stage','downwardAPI':{'items':%j}}", items),
		"/etc/gateway/stage", NULL);
	pod_add_variable(pod, "GATEWAY_REVISION", revision);
}

const char *stage_of_deployment(const struct inputs *in)
{
	const struct json *live = world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);

	return meta_annotation(json_path(live, "spec", "template", NULL), ANNOTATION_STAGE);
}

void stage_record(struct plan *p, const char *rolled_out)
{
	json_set_str(p->arena, p->status, "revision",
		rolled_out ? rolled_out
			   : json_str(json_path(p->world->root, "status", "revision", NULL)));
}
