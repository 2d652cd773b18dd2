#include "builder-svc/build/auth.h"

#include <stdlib.h>

#include "builder-svc/build/build.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/pull.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* An ECR token must remain valid this long, for the build and for the gateways' pulls. */
	TOKEN_MIN_S = 3600,
};

struct ref auth_push_secret(const struct build *b)
{
	return (struct ref){ KIND_SECRET, b->config.ns,
		b->config.conf.build_namespace ? PUSH_SECRET : CREDENTIALS_SECRET };
}

static const struct json *secret_get(const struct build *b, struct ref ref)
{
	return world_get(b->w, ref.kind, ref.ns, ref.name);
}

static bool pull_is_checked(const struct build *b)
{
	return b->config.conf.build_namespace && b->record.has_request && !b->config.problem;
}

/* ---- reading ---- */

static struct login login_of(
	const struct build *b, const struct image *image, const char *docker_config)
{
	struct err ignored = { .code = ERR_NONE };

	return image_login(b->arena, image,
		json_parse(b->arena, docker_config, strlen(docker_config), &ignored));
}

struct login auth_login(const struct build *b, const struct image *image)
{
	struct login login = { 0 };

	if (b->auth.push_config)
		login = login_of(b, image, b->auth.push_config);
	login.ca = b->config.conf.registry.ca;
	return login;
}

/* Returns "name/resourceVersion" of the administrator's registry Secret. It is stored with an ECR
 * token, so that an edit of the Secret invalidates the token. */
static const char *registry_secret_version(const struct build *b)
{
	const char *version = meta_version(b->auth.secret);

	return arena_printf(
		b->arena, "%s/%s", b->config.conf.registry.secret, version ? version : "");
}

/* Returns the push Secret's Docker configuration if its token is still usable, and otherwise
 * NULL. */
static const char *stored_token_config(const struct build *b)
{
	const struct json *live = secret_get(b, auth_push_secret(b));
	const char *expires = meta_annotation(live, ANNOTATION_EXPIRES_AT);
	const char *config = data_entry(b->arena, live, ".dockerconfigjson", NULL);

	/* The token must last long enough, come from the current version of the registry Secret,
	 * and be for this image's registry. */
	if (!expires || strtoll(expires, NULL, 10) < b->w->now_s + TOKEN_MIN_S || !config)
		return NULL;
	if (!str_eq(meta_annotation(live, ANNOTATION_GOT_WITH), registry_secret_version(b)))
		return NULL;
	if (!login_of(b, &b->config.image, config).username)
		return NULL;
	return config;
}

/* Reports whether the Job logs in through the workload identity of its ServiceAccount instead of a
 * password. */
static bool job_has_identity(const struct build *b)
{
	const struct conf *conf = &b->config.conf;

	return conf->build_service_account && conf->builder != BUILDER_DIRECT &&
	       !b->auth.login.username && !b->auth.login.identity_token &&
	       !data_entry(b->arena, b->auth.secret, AWS_CREDENTIALS, NULL);
}

static void push_read(struct build *b)
{
	const struct conf_registry *r = &b->config.conf.registry;
	struct build_auth *auth = &b->auth;

	auth->secret = world_get(b->w, KIND_SECRET, b->w->system_ns, r->secret);
	auth->push_config = conf_docker_config(b->arena, r, auth->secret);
	/* ECR needs a temporary token: use the one that was just fetched, or else the stored
	 * one. */
	if (!auth->push_config && r->type == REGISTRY_AMAZON_ECR && !job_has_identity(b)) {
		auth->push_config =
			b->lookup.token ? conf_docker_login(b->arena, r, ECR_USER, b->lookup.token)
					: stored_token_config(b);
		auth->lacks_token = !auth->push_config;
	}
	auth->login = auth_login(b, &b->config.image);
	/* builder-svc lacks the Job's identity, so a denied lookup must not prevent the build. */
	if (b->lookup.is_denied && job_has_identity(b))
		b->lookup = (struct lookup){ .outcome = LOOKUP_HIDDEN };
}

/* Checks the credentials with which gateways pull their images. They are not required if the push
 * needs no login, if the registry is ECR (whose nodes have an IAM role), if other pull Secrets are
 * configured, or if the administrator has left the pull Secret empty. */
static void pull_read(struct build *b)
{
	const struct conf_registry *r = &b->config.conf.registry;
	const struct json *secret =
		world_get(b->w, KIND_SECRET, b->w->system_ns, conf_pull_secret(r));
	struct build_auth *auth = &b->auth;

	if (secret)
		auth->lacks_pull_config = !conf_pull_config(b->arena, r, secret) &&
					  json_len(json_get(secret, "data")) > 0;
	else
		auth->lacks_pull_config = auth->login.username && r->type != REGISTRY_AMAZON_ECR &&
					  r->pull_secrets.n == 0;
}

void auth_read(struct build *b)
{
	if (b->config.is_read && b->record.has_request && !b->config.problem)
		push_read(b);
	if (pull_is_checked(b))
		pull_read(b);
}

void auth_push_need(const struct build *b, struct needs *n)
{
	const struct ref push = auth_push_secret(b);

	if (b->config.problem)
		return;
	need_input(n, KIND_SECRET, b->w->system_ns, b->config.conf.registry.secret);
	if (b->auth.push_config || b->auth.lacks_token)
		need_child(n, push.kind, push.ns, push.name);
}

void auth_pull_need(const struct build *b, struct needs *n)
{
	const struct conf_registry *r = &b->config.conf.registry;

	if (!pull_is_checked(b))
		return;
	/* The push Secret shows whether the registry needs a login at all. */
	need_input(n, KIND_SECRET, b->w->system_ns, r->secret);
	need_input(n, KIND_SECRET, b->w->system_ns, conf_pull_secret(r));
}

/* ---- writing ---- */

static bool secret_is_ours(const struct json *secret)
{
	return str_eq(meta_label(secret, LABEL_PART_OF), PART_OF);
}

/* Writes a Secret with a Docker configuration, unless it is unchanged or was created by a user. */
static void secret_write(const struct build *b, struct plan *p, struct ref ref,
	const char *docker_config, struct json *annotations)
{
	const struct json *live = secret_get(b, ref);

	if (str_eq(data_entry(p->arena, live, ".dockerconfigjson", NULL), docker_config) ||
		(live && !secret_is_ours(live)))
		return;
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'namespace':%s,"
			"'annotations':%j},'type':'kubernetes.io/dockerconfigjson',"
			"'data':{'.dockerconfigjson':%s}}",
			ref.name, ref.ns, annotations,
			base64_encode(p->arena, docker_config, strlen(docker_config))),
		PLAN_UNOWNED);
}

static struct json *token_annotations(const struct build *b, struct arena *a)
{
	return json_format(a, "{'" ANNOTATION_EXPIRES_AT "':%s,'" ANNOTATION_GOT_WITH "':%s}",
		arena_printf(a, "%lld", (long long)b->lookup.token_expires_at),
		registry_secret_version(b));
}

void auth_push_write(const struct build *b, struct plan *p)
{
	if (b->auth.push_config)
		secret_write(b, p, auth_push_secret(b), b->auth.push_config,
			b->lookup.token ? token_annotations(b, p->arena) : NULL);
}
