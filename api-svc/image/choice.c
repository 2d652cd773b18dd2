#include "api-svc/image/choice.h"

#include "api-svc/image/build.h"
#include "api-svc/image/pinned.h"
#include "api-svc/image/recipe.h"
#include "api-svc/image/request.h"
#include "api-svc/image/unpulled.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/api/build.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* As the last pass left it. */
static const struct json *built_before(const struct world *w)
{
	const struct json *c = status_condition(w->root, COND_BUILT);

	return str_eq(json_get_str(c, "status"), "True") ? c : NULL;
}

bool image_may_exist(const struct inputs *in)
{
	const struct json *map = world_get(
		in->world, KIND_CONFIG_MAP, in->ns, names_dockerfile(in->arena, in->name));
	struct build_result result;

	return in->api.image || json_path(in->world->root, "status", "image", NULL) ||
	       in->api.rollback_to ||
	       (build_result_read(in->arena, map, &result) && result.state == BUILD_READY);
}

/* status.image, or an entry of status.history. */
static struct image image_of(const struct json *i)
{
	return (struct image){ json_get_str(i, "ref"), json_get_str(i, "digest"),
		json_get_str(i, "inputHash") };
}

/* What was built once stays built, whatever happened to the note about it since. */
static bool already_running(
	const struct inputs *in, const struct build *b, const struct image *image)
{
	return image->digest && str_eq(image->input_hash, b->input_hash) &&
	       str_eq(image->ref, b->image) && !unpulled_digest(in) && !in->api.override &&
	       str_empty(in->api.update_timestamp);
}

/* What Built says when no note tells of the build: as before, if it said so before. */
static struct check still_built(const struct plan *p)
{
	const struct json *before = built_before(p->world);

	return check_ok(p->arena, COND_BUILT,
		before ? json_get_str(before, "reason") : REASON_IMAGE_EXISTS, "%s",
		before ? json_get_str(before, "message") : "the image for this content is in use");
}

struct check image_choose(
	struct plan *p, struct inputs *in, const struct build *b, struct image *ret_image)
{
	struct image image = image_of(json_path(p->world->root, "status", "image", NULL));
	struct check built;

	if (in->api.image) {
		*ret_image = (struct image){ in->api.image, NULL, NULL };
		return check_ok(p->arena, COND_BUILT, REASON_IMAGE_PROVIDED,
			"spec.image is used, nothing is built");
	}
	if (in->rollback.entry) {
		*ret_image = image_of(in->rollback.entry);
		return check_ok(p->arena, COND_BUILT, REASON_IMAGE_PROVIDED,
			"spec.rollbackTo is used, nothing is built");
	}
	if (!b->image)
		return check_failed(p->arena, COND_BUILT, REASON_REGISTRY_NOT_CONFIGURED,
			PATIENCE_LATE,
			"no registry is configured; set dockerRegistry in ConfigMap controller-config, namespace %s",
			p->world->system_ns);
	built = request_apply(p, in, b, &image);
	if (built.state != CHECK_OK && already_running(in, b, &image))
		built = still_built(p);
	if (built.state == CHECK_OK)
		*ret_image = image;
	return built;
}

/* Returns whether the image is known to have the expected bundle. Only the pods' launcher can tell
 * that of spec.image, and a member is invalid otherwise. */
static bool documents_are_verified(
	const struct plan *p, const struct inputs *in, const struct build *b)
{
	return !in->api.image || in->rollback.entry || build_reproduces_image(in, b) ||
	       plan_check_get(p, COND_PROGRAMMED)->state == CHECK_OK;
}

void image_record(
	struct plan *p, const struct inputs *in, const struct build *b, const struct image *image)
{
	struct json *status =
		json_dup(p->arena, json_path(p->world->root, "status", "image", NULL));
	/* The Deployment of an invalid API gets a new runtime, too. */
	const char *runtime = image->ref ? in->conf.runtime_image : runtime_of_deployment(in);

	if (image->ref)
		status = json_prune(json_format(p->arena, "{'ref':%s,'digest':%s,'inputHash':%s}",
			image->ref, image->digest, image->input_hash));
	if (status && runtime)
		json_set_str(p->arena, status, "runtimeImage", runtime);
	if (image->ref && (image->digest || b->is_compiled)) {
		json_set_str(p->arena, status, "title", in->scan.documents[0].title);
		json_set_str(p->arena, status, "version", build_version(in));
		json_set_str(p->arena, status, "builtBy",
			in->rollback.entry ? json_get_str(in->rollback.entry, "builtBy")
					   : BUILT_BY);
	}
	if (image->ref && documents_are_verified(p, in, b))
		json_set_str(p->arena, status, "documentsHash", build_image_documents(in, b));
	json_set(p->arena, p->status, "image", status);
}
