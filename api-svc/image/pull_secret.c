#include "api-svc/image/pull_secret.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/pull.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define COPY "docker-registry-credentials"
#define ENTRY ".dockerconfigjson"
/* Unless this annotation is "true", the copy may have the push password. */
#define ANNOTATION_PULL_ONLY "apim.wso2.com/pull-only"

enum copy_action {
	COPY_KEEP,
	COPY_WRITE,
	COPY_DELETE,
};

static const struct json *copy_get(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->ns, COPY);
}

/* Returns the name of the administrator's Secret, or NULL if there is no copy to maintain. */
static const char *source_name(const struct inputs *in)
{
	const struct conf_registry *r = &in->conf.registry;
	const struct json *copy = copy_get(in);

	if (r->type == REGISTRY_NONE || (copy && !str_eq(meta_label(copy, LABEL_PART_OF), PART_OF)))
		return NULL;
	if (in->conf.build_namespace)
		return conf_pull_secret(r);
	return copy ? r->secret : NULL;
}

static const struct json *source_get(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->world->system_ns, source_name(in));
}

/* Returns the content that the copy should have, or NULL if the source has no password. */
static const char *source_config(const struct inputs *in)
{
	if (in->conf.build_namespace)
		return conf_pull_config(in->arena, &in->conf.registry, source_get(in));
	return conf_docker_config(in->arena, &in->conf.registry, source_get(in));
}

void pull_secret_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_SECRET, in->ns, COPY);
	need_input(n, KIND_SECRET, in->world->system_ns, source_name(in));
}

static enum copy_action copy_action_choose(const struct inputs *in)
{
	if (!source_name(in))
		return COPY_KEEP;
	const struct json *copy = copy_get(in), *source = source_get(in);
	const char *config = source_config(in);
	const bool is_pull_only = str_eq(meta_annotation(copy, ANNOTATION_PULL_ONLY), "true");
	const bool wants_pull_only = in->conf.build_namespace != NULL;
	const bool is_current = is_pull_only == wants_pull_only &&
				str_eq(config, data_entry(in->arena, copy, ENTRY, NULL));

	if (config)
		return is_current ? COPY_KEEP : COPY_WRITE;
	if (!copy || !wants_pull_only)
		return COPY_KEEP;
	/* An empty source means that nodes need no password. A missing one may be about to be
	 * created again, and deleting the copy would replace all pods. */
	const bool source_is_empty = source && json_len(json_get(source, "data")) == 0;

	return source_is_empty || !is_pull_only ? COPY_DELETE : COPY_KEEP;
}

static struct json *copy_manifest(const struct inputs *in)
{
	const char *config = source_config(in);

	return json_format(in->arena,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'annotations':{%s:%s}},"
		"'type':'kubernetes.io/dockerconfigjson','data':{%s:%s}}",
		COPY, ANNOTATION_PULL_ONLY, in->conf.build_namespace ? "true" : "false", ENTRY,
		base64_encode(in->arena, config, strlen(config)));
}

void pull_secret_apply(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	const enum copy_action action = copy_action_choose(in);

	if (action == COPY_WRITE)
		plan_apply(p, copy_manifest(in), PLAN_UNOWNED | PLAN_UNRECORDED | PLAN_URGENT);
	else if (action == COPY_DELETE)
		plan_delete(p, (struct ref){ KIND_SECRET, in->ns, COPY }, meta_uid(copy_get(in)));
}

static bool runtime_is_in_build_registry(const struct inputs *in)
{
	const struct conf_registry *r = &in->conf.registry;

	if (r->type == REGISTRY_NONE || !r->repository || !in->conf.runtime_image)
		return false;
	const char *built = conf_image(in->arena, r, in->world->root_ref, "", "");

	return str_starts(
		in->conf.runtime_image, arena_dupn(in->arena, built, strcspn(built, "/") + 1));
}

/* Returns the names of the configured Secrets, after that of the copy if it may be used. */
static struct vec names_list(const struct inputs *in, bool may_use_copy)
{
	const enum copy_action action = copy_action_choose(in);
	const bool will_exist = action == COPY_WRITE || (action == COPY_KEEP && copy_get(in));
	struct vec names = { 0 };

	if (will_exist && may_use_copy)
		vec_add(in->arena, &names, arena_dup(in->arena, COPY));
	vec_foreach (char *, name, &in->conf.registry.pull_secrets)
		if (!vec_has_str(&names, name))
			vec_add(in->arena, &names, name);
	return names;
}

struct vec pull_secret_names(const struct inputs *in, const struct image *image)
{
	/* Only spec.image has no digest here, and it never gets the push password. */
	return names_list(in, image->digest || (in->conf.build_namespace && !in->no_credentials));
}

/* A pod's Secrets apply to all its images. Beside an API's image, the runtime therefore adds the
 * copy only if that cannot have the push password. */
struct vec pull_secret_names_of_runtime(const struct inputs *in)
{
	return names_list(in, runtime_is_in_build_registry(in) &&
				      (in->is_shared_gateway || in->conf.build_namespace));
}
