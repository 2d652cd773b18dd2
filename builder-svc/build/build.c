#include "builder-svc/build/build.h"

#include "lib/api/dockerfile.h"
#include "lib/api/finding.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	FINGERPRINT_DIGITS = 12,
};

static const enum conf_object config_objects[] = { CONF_CONTROLLER, CONF_REGISTRY, CONF_KANIKO };

/* ---- the request and its result ---- */

const char *build_config_map_name(const struct build *b)
{
	return arena_printf(b->arena, "%s-dockerfile", b->w->root_ref.name);
}

const char *build_settings_name(const struct build *b)
{
	return arena_printf(b->arena, "%s-mgw-conf", b->w->root_ref.name);
}

static void record_read(struct build *b)
{
	const struct world *w = b->w;

	b->config_map = world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, build_config_map_name(b));
	b->version = meta_version(b->config_map);
	if (w->root && !meta_deleting(w->root) && !meta_deleting(b->config_map))
		b->record = build_record_read(b->arena, b->config_map);
}

bool build_image_is_provided(const struct build *b)
{
	return !meta_deleting(b->w->root) &&
	       !str_empty(json_str(json_path(b->w->root, "spec", "image", NULL)));
}

bool build_result_is(const struct build *b, enum build_state state)
{
	return b->record.is_answered && b->record.result.state == state;
}

bool build_root_was_refused(const struct build *b)
{
	return b->record.result.rootless &&
	       (b->record.is_answered || !b->config.conf.build_namespace);
}

bool build_is_unpulled(const struct build *b)
{
	return build_result_is(b, BUILD_READY) &&
	       str_eq(b->record.request.unpulled, b->record.result.digest);
}

bool build_is_done(const struct build *b)
{
	return build_result_is(b, BUILD_READY) && !build_is_unpulled(b);
}

/* The recipe of a request that has none, if its Dockerfile is that of the configured images. The
 * labels of title and version are unknown. */
static const struct build_recipe *recipe_assume(const struct build *b)
{
	const char *dockerfile = data_entry(b->arena, b->config_map, DOCKERFILE_KEY, NULL);
	struct build_recipe *r = arena_alloc(b->arena, sizeof(*r));

	*r = (struct build_recipe){ b->config.conf.toolkit_image, b->config.conf.runtime_image,
		json_format(b->arena, "{'" IMAGE_LABEL "revision':%s}",
			b->record.request.documents_sha256) };
	if (!dockerfile || !r->toolkit_image || !r->runtime_image ||
		!str_starts(dockerfile, dockerfile_head(b->arena, r)))
		return NULL;
	return r;
}

const struct build_recipe *build_recipe_trusted(const struct build *b)
{
	const struct build_recipe *r = b->record.request.recipe;
	const struct conf *conf = &b->config.conf;

	if (!r)
		return recipe_assume(b);
	return str_eq(r->toolkit_image, conf->toolkit_image) &&
			       str_eq(r->runtime_image, conf->runtime_image)
		       ? r
		       : NULL;
}

const char *build_recipe_problem(const struct build *b)
{
	return arena_printf(b->arena,
		"the request in ConfigMap \"%s\" is not the expected one: undo edits of it, and check that "
		"api-svc and builder-svc have the same TOOLKIT_IMAGE and RUNTIME_IMAGE",
		build_config_map_name(b));
}

/* ---- the configuration ---- */

static const struct json *conf_object_get(const struct world *w, enum conf_object object)
{
	return world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(object));
}

static void config_read(struct build *b)
{
	const struct world *w = b->w;
	struct conf *conf = &b->config.conf;
	struct conf_input in = {
		.objects[CONF_MOUNTS] = conf_object_get(w, CONF_MOUNTS),
		.images = { json_get_str(w->env, "TOOLKIT_IMAGE"),
			json_get_str(w->env, "RUNTIME_IMAGE"),
			json_get_str(w->env, "KANIKO_IMAGE") },
		.ns = w->root_ref.ns,
		.mounts_ns = w->system_ns,
	};
	const struct json *status = world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	struct findings findings;

	findings_init(&findings, b->arena);
	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++)
		conf_input_set(
			&in, config_objects[i], conf_object_get(w, config_objects[i]), status);
	conf_read(b->arena, &in, conf, &findings);
	b->config.ns = conf->build_namespace ? conf->build_namespace : in.ns;
	b->config.is_read = true;
}

void build_problem_set(struct build *b, const char *reason, const char *message)
{
	if (b->config.problem)
		return;
	b->config.problem_reason = reason;
	b->config.problem = message;
}

static void config_check(struct build *b)
{
	struct build_config *c = &b->config;
	const struct conf_registry *registry = &c->conf.registry;
	const char *system_ns = b->w->system_ns;
	struct err err = { .code = ERR_NONE };

	if (registry->type == REGISTRY_NONE) {
		build_problem_set(b, REASON_REGISTRY_NOT_CONFIGURED,
			arena_printf(b->arena,
				"no registry is configured: set dockerRegistry in ConfigMap \"%s/%s\" (and user and "
				"password in Secret \"" CONF_DOCKER_SECRET
				"\"), or repositoryName in ConfigMap \"%s\"",
				system_ns, conf_object_name(CONF_CONTROLLER),
				conf_object_name(CONF_REGISTRY)));
	} else if (!conf_image_is_of(b->arena, registry, b->w->root_ref, b->record.request.image)) {
		/* An edit of the request must not choose where the operator's credentials push. */
		c->image_is_foreign = true;
		build_problem_set(b, NULL, "the requested image does not belong to this API");
	} else if (!image_parse(b->arena, b->record.request.image, &c->image, &err)) {
		build_problem_set(b, REASON_BUILD_FAILED, arena_dup(b->arena, err.msg));
	} else if (registry->type == REGISTRY_AMAZON_ECR &&
		   !ecr_place_of(b->arena, c->image.registry,
			   json_get_str(b->w->env, ECR_ENDPOINT_ENV), &c->ecr, &err)) {
		build_problem_set(b, REASON_REGISTRY_NOT_CONFIGURED,
			arena_printf(b->arena, "repositoryName in ConfigMap \"%s/%s\": %s",
				system_ns, conf_object_name(CONF_REGISTRY), err.msg));
	}
}

static const char *version_or_empty(const struct json *object)
{
	return meta_version(object) ? meta_version(object) : "";
}

/* Of versions, because a hash of contents would let users guess the password. */
static const char *config_fingerprint(const struct build *b)
{
	const struct world *w = b->w;
	const char *secret = b->config.conf.registry.secret;
	struct str text;

	str_init(&text, b->arena, 4096);
	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++)
		str_addf(&text, "%s/", version_or_empty(conf_object_get(w, config_objects[i])));
	if (secret)
		str_add(&text, version_or_empty(world_get(w, KIND_SECRET, w->system_ns, secret)));
	return arena_dupn(b->arena, sha256_hex(b->arena, text.ptr, text.len), FINGERPRINT_DIGITS);
}

void build_read(struct arena *a, const struct world *w, struct build *ret)
{
	*ret = (struct build){ .arena = a, .w = w, .lookup = lookup_decode(w->observed) };
	record_read(ret);
	if (!world_find(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER)))
		return;
	config_read(ret);
	if (!ret->record.has_request)
		return;
	config_check(ret);
	ret->config.fingerprint = config_fingerprint(ret);
}

void build_inputs_need(const struct build *b, struct needs *n)
{
	const struct world *w = b->w;

	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++)
		need_input(n, KIND_CONFIG_MAP, w->system_ns, conf_object_name(config_objects[i]));
	need_input(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	if (w->root)
		need_child(n, KIND_CONFIG_MAP, w->root_ref.ns, build_config_map_name(b));
}
