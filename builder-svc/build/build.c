#include "builder-svc/build/build.h"

#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/pods.h"
#include "lib/api/api.h"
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
	LABEL_MAX = 63,
	TOKEN_MIN_S = 3600,
	FINGERPRINT_DIGITS = 12,
};

static const enum conf_object config_objects[] = { CONF_CONTROLLER, CONF_REGISTRY, CONF_KANIKO };

const char *scene_notes_name(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-dockerfile", api);
}

static const char *dockerfile_name(struct arena *a, const struct world *w)
{
	return scene_notes_name(a, w->root_ref.name);
}

/* A name too long for a label is found among all of the namespace. */
static const char *jobs_of(const struct scene *s)
{
	const struct ref *api = &s->w->root_ref;
	const char *all = s->conf.build_namespace
				  ? arena_printf(s->arena, LABEL_OWNER_NAMESPACE "=%s", api->ns)
				  : LABEL_OWNER_KIND "=api";

	if (strlen(api->name) > LABEL_MAX)
		return all;
	return arena_printf(s->arena, "%s," LABEL_OWNER "=%s", all, api->name);
}

static const char *pods_of(struct arena *a, const char *job)
{
	return arena_printf(a, "batch.kubernetes.io/job-name=%s", job);
}

/* ---- what is wanted ---- */

static void read_notes(struct scene *s)
{
	const struct world *w = s->w;

	s->config_map = world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, dockerfile_name(s->arena, w));
	s->notes_version = meta_version(s->config_map);
	s->has_image = !meta_deleting(w->root) &&
		       !str_empty(json_str(json_path(w->root, "spec", "image", NULL)));
	s->wanted = w->root && !meta_deleting(w->root) && !meta_deleting(s->config_map) &&
		    build_request_read(s->arena, s->config_map, &s->request);
	s->noted = build_result_read(s->arena, s->config_map, &s->result);
	s->answered = s->wanted && s->noted && build_answers(s->arena, &s->result, &s->request);
}

bool scene_only_pulls(const struct scene *s)
{
	return (s->has_image || (s->noted && !meta_deleting(s->w->root))) && !s->wanted &&
	       s->conf.build_namespace && s->conf.registry.type != REGISTRY_NONE;
}

bool scene_is_doubted(const struct scene *s)
{
	return scene_is_ready(s) && str_eq(s->request.unpulled, s->result.digest);
}

bool scene_is_ready(const struct scene *s)
{
	return s->answered && s->result.state == BUILD_READY;
}

/* ---- what runs ---- */

static bool is_owned_by(const struct json *job, const struct json *root)
{
	json_foreach (o, json_path(job, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(o, "uid"), meta_uid(root)))
			return true;
	return false;
}

/* A Job of an earlier API of the same name goes by itself, if that API owns it. */
bool scene_is_ours(const struct scene *s, const struct object *job)
{
	const struct world *w = s->w;

	if (s->conf.build_namespace)
		return ref_eq(job_api(job->json), w->root_ref);
	return w->root ? is_owned_by(job->json, w->root)
		       : str_eq(meta_label(job->json, LABEL_OWNER), w->root_ref.name);
}

/* Of no API of this name: it may stay for ever. */
static bool is_a_strangers(const struct scene *s, const char *name)
{
	const struct json *job = world_get(s->w, KIND_JOB, s->job_ns, name);

	return job && !ref_eq(job_api(job), s->w->root_ref);
}

static const char *name_for_request(const struct scene *s)
{
	const struct ref *root = &s->w->root_ref;
	const char *api = s->conf.build_namespace
				  ? arena_printf(s->arena, "%s.%s", root->ns, root->name)
				  : root->name;
	const char *const names[] = {
		job_name(s->arena, api),
		job_name_by_attempt(s->arena, api, &s->request),
		job_name_by_hash(s->arena, api, &s->request),
		job_name_by_all(s->arena, api, &s->request),
	};
	size_t last = ARRAY_LEN(names) - 1;

	if (s->answered && s->result.state != BUILD_READY)
		for (size_t i = 0; i <= last; i++)
			if (str_eq(names[i], s->result.job))
				return names[i];
	for (size_t i = s->noted && s->result.job; i < last; i++)
		if (!is_a_strangers(s, names[i]))
			return names[i];
	return names[last];
}

static void add_job(struct scene *s, struct object *job)
{
	const struct object *named = world_find(s->w, KIND_JOB, job->ref.ns, job->ref.name);

	if (named && !named->json)
		return;
	vec_foreach (const struct object *, known, &s->jobs)
		if (ref_eq(known->ref, job->ref))
			return;
	vec_add(s->arena, &s->jobs, job);
}

/* What was read by name counts, lists may be a moment old. */
static void collect_jobs(struct scene *s)
{
	const struct world *w = s->w;
	const struct world_list *own = world_list(w, KIND_JOB, s->job_ns, jobs_of(s));

	s->looked = s->job_name && world_find(w, KIND_JOB, s->job_ns, s->job_name);
	vec_foreach (struct object *, o, &w->objects)
		if (o->ref.kind == KIND_JOB && o->json)
			add_job(s, o);
	if (own)
		vec_foreach (struct object *, job, &own->items)
			add_job(s, job);
}

static bool is_of_another_job(const struct json *pod, const struct json *job)
{
	json_foreach (o, json_path(pod, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(o, "kind"), "Job"))
			return !str_eq(json_get_str(o, "uid"), meta_uid(job));
	return false;
}

/* A Job that had the name before leaves its pods behind for a while: what they say is about another
 * image. */
static const struct world_list *pods_of_this(struct scene *s, const struct world_list *all)
{
	struct world_list *own = arena_alloc(s->arena, sizeof(*own));

	*own = *all;
	own->items = (struct vec){ .n = 0 };
	vec_foreach (struct object *, pod, &all->items)
		if (!is_of_another_job(pod->json, s->job->json))
			vec_add(s->arena, &own->items, pod);
	return own;
}

/* The Job controller reports the refusal of a pod in Events of the Job alone. */
static const char *refused_pods_of(struct arena *a, const struct json *job)
{
	return arena_printf(a, "involvedObject.uid=%s,reason=FailedCreate", meta_uid(job));
}

static bool lacks_pod(const struct scene *s)
{
	return s->pods && s->pods->items.n == 0;
}

static void read_hindrance(struct scene *s)
{
	const char *refusal = failure_last_event(world_list(s->w, KIND_EVENT, s->job_ns, NULL));
	const struct failure f = verdict_trouble(s->arena, s->pods);

	s->hindrance = lacks_pod(s) && refusal
			       ? failure_of_refused_pod(s->arena, refusal, s->job->ref.name)
			       : f.message;
	s->digest = verdict_digest(s->arena, s->pods);
	s->holds_place = !s->digest && scene_is_unfinished(s->arena, s->job->json) &&
			 (!s->hindrance || str_eq(f.reason, REASON_UNSCHEDULABLE));
}

static void read_jobs(struct scene *s)
{
	const struct world *w = s->w;
	const struct world_list *pods;

	s->job_name = s->wanted ? name_for_request(s) : NULL;
	collect_jobs(s);
	if (!s->wanted)
		return;
	vec_foreach (const struct object *, job, &s->jobs) {
		if (scene_is_ours(s, job) && job_is_for(s->arena, job->json, &s->request))
			s->job = job;
		else if (str_eq(job->ref.name, s->job_name))
			s->in_the_way = job;
	}
	s->is_queued = s->job && json_is_true(json_path(s->job->json, "spec", "suspend", NULL));
	if (!s->job || s->is_queued)
		return;
	pods = world_list(w, KIND_POD, s->job_ns, pods_of(s->arena, s->job->ref.name));
	s->pods = pods ? pods_of_this(s, pods) : NULL;
	read_hindrance(s);
}

bool scene_is_unfinished(struct arena *a, const struct json *job)
{
	return str_empty(child_state(a, KIND_JOB, job));
}

/* ---- how it is to be done ---- */

static bool conf_is_read(const struct world *w)
{
	return world_find(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER));
}

static void read_conf(struct scene *s)
{
	const struct json *env = s->w->env;
	struct conf_input in = {
		.objects[CONF_MOUNTS] = world_get(
			s->w, KIND_CONFIG_MAP, s->w->system_ns, conf_object_name(CONF_MOUNTS)),
		.images = { json_get_str(env, "TOOLKIT_IMAGE"), json_get_str(env, "RUNTIME_IMAGE"),
			json_get_str(env, "KANIKO_IMAGE") },
		.ns = s->w->root_ref.ns,
		.mounts_ns = s->w->system_ns,
	};
	const struct json *status = world_get(s->w, KIND_CONFIG_MAP, s->w->system_ns, CONF_STATUS);
	struct findings findings;

	findings_init(&findings, s->arena);
	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++) {
		in.objects[config_objects[i]] = world_get(s->w, KIND_CONFIG_MAP, s->w->system_ns,
			conf_object_name(config_objects[i]));
		in.kept[config_objects[i]] = json_get(status, "data");
	}
	conf_read(s->arena, &in, &s->conf, &findings);
	if (!s->conf.registry.pull_secret)
		s->conf.registry.pull_secret = PULL_SECRET;
	s->job_ns = s->conf.build_namespace ? s->conf.build_namespace : in.ns;
	s->push_secret = (struct ref){ KIND_SECRET, s->job_ns,
		s->conf.build_namespace ? PUSH_SECRET : CREDENTIALS_SECRET };
}

static struct login login_by(const struct scene *s, const char *docker_config)
{
	struct err ignored = { .code = ERR_NONE };

	return image_login(s->arena, &s->image,
		json_parse(s->arena, docker_config, strlen(docker_config), &ignored));
}

char *scene_got_with(const struct scene *s)
{
	const char *version = meta_version(s->aws);

	return arena_printf(s->arena, "%s/%s", s->conf.registry.secret, version ? version : "");
}

/* The token that the namespace has, while it is good for a build and for the pods that follow. */
static const char *kept_token(const struct scene *s)
{
	const struct json *live =
		world_get(s->w, KIND_SECRET, s->push_secret.ns, s->push_secret.name);
	const char *expires = meta_annotation(live, ANNOTATION_EXPIRES_AT);
	const char *config = data_entry(s->arena, live, ".dockerconfigjson", NULL);

	if (!expires || strtoll(expires, NULL, 10) < s->w->now_s + TOKEN_MIN_S || !config ||
		!str_eq(meta_annotation(live, ANNOTATION_GOT_WITH), scene_got_with(s)) ||
		!login_by(s, config).username)
		return NULL;
	return config;
}

static void read_token(struct scene *s)
{
	s->docker_config = kept_token(s);
	if (s->docker_config)
		return;
	s->token = json_get(s->w->observed, "token");
	s->lacks_token = s->token == NULL;
	if (s->token)
		s->docker_config = conf_docker_login(
			s->arena, &s->conf.registry, ECR_USER, json_get_str(s->token, "password"));
}

/* Nodes need no password of ours if they have a role at Amazon or the teams' own Secrets. A Secret
 * without entries states the same. */
static void read_pull_credentials(struct scene *s)
{
	struct conf_registry r = s->conf.registry;
	const struct json *secret = world_get(s->w, KIND_SECRET, s->w->system_ns, r.pull_secret);

	r.secret_is_userpass = false;
	s->pull_config = conf_docker_config(s->arena, &r, secret);
	if (secret)
		s->lacks_pull_config = !s->pull_config && json_len(json_get(secret, "data")) > 0;
	else
		s->lacks_pull_config =
			s->login.username && r.type != REGISTRY_AMAZON_ECR && r.pull_secrets.n == 0;
}

static void read_credentials(struct scene *s)
{
	const struct conf_registry *r = &s->conf.registry;
	const struct json *secret = world_get(s->w, KIND_SECRET, s->w->system_ns, r->secret);

	s->docker_config = conf_docker_config(s->arena, r, secret);
	s->aws = secret;
	if (!s->docker_config && r->type == REGISTRY_AMAZON_ECR)
		read_token(s);
	if (s->docker_config)
		s->login = login_by(s, s->docker_config);
	s->login.ca = r->ca;
	if (s->conf.build_namespace)
		read_pull_credentials(s);
}

static void judge_conf(struct scene *s)
{
	enum registry_type type = s->conf.registry.type;
	struct err err = { .code = ERR_NONE };

	if (type == REGISTRY_NONE) {
		s->trouble_reason = REASON_REGISTRY_NOT_CONFIGURED;
		s->trouble = arena_printf(s->arena,
			"no registry is configured: set dockerRegistry in ConfigMap \"%s/%s\" (and user and "
			"password in Secret \"" CONF_DOCKER_SECRET
			"\"), or repositoryName in ConfigMap \"%s\"",
			s->w->system_ns, conf_object_name(CONF_CONTROLLER),
			conf_object_name(CONF_REGISTRY));
	} else if (!s->conf.kaniko_image) {
		s->trouble_reason = REASON_BUILD_PENDING;
		s->trouble = arena_printf(s->arena,
			"no Kaniko image is configured: set kanikoImg in ConfigMap \"%s/%s\"",
			s->w->system_ns, conf_object_name(CONF_CONTROLLER));
	} else if (!conf_image_is_of(
			   s->arena, &s->conf.registry, s->w->root_ref, s->request.image)) {
		/* Whoever edits the note may not choose what the operator's credentials push to. */
		s->is_foreign = true;
		s->trouble = "the requested image does not belong to this API";
	} else if (!image_parse(s->arena, s->request.image, &s->image, &err)) {
		s->trouble_reason = REASON_BUILD_FAILED;
		s->trouble = arena_dup(s->arena, err.msg);
	} else if (type == REGISTRY_AMAZON_ECR &&
		   !ecr_place_of(s->arena, s->image.registry,
			   json_get_str(s->w->env, ECR_ENDPOINT_ENV), &s->place, &err)) {
		s->trouble_reason = REASON_REGISTRY_NOT_CONFIGURED;
		s->trouble = arena_printf(s->arena, "repositoryName in ConfigMap \"%s/%s\": %s",
			s->w->system_ns, conf_object_name(CONF_REGISTRY), err.msg);
	}
}

/* Versions, not contents: no trace of a password. */
static void read_fingerprint(struct scene *s)
{
	const struct world *w = s->w;
	struct str text;

	str_init(&text, s->arena, 4096);
	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++) {
		const struct json *o = world_get(
			w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(config_objects[i]));

		str_addf(&text, "%s/", meta_version(o) ? meta_version(o) : "");
	}
	if (s->conf.registry.secret) {
		const struct json *o =
			world_get(w, KIND_SECRET, w->system_ns, s->conf.registry.secret);

		str_addf(&text, "%s", meta_version(o) ? meta_version(o) : "");
	}
	s->fingerprint =
		arena_dupn(s->arena, sha256_hex(s->arena, text.ptr, text.len), FINGERPRINT_DIGITS);
}

void scene_read(struct arena *a, const struct world *w, struct scene *ret)
{
	struct scene s = { .arena = a, .w = w };

	read_notes(&s);
	if (conf_is_read(w)) {
		read_conf(&s);
		read_jobs(&s);
	}
	if (scene_only_pulls(&s))
		read_pull_credentials(&s);
	s.configured = s.wanted && s.job_ns;
	if (s.configured) {
		judge_conf(&s);
		if (!s.trouble)
			read_credentials(&s);
		read_fingerprint(&s);
	}
	*ret = s;
}

/* ---- what has to be read for it ---- */

/* Jobs in buildNamespace come first: the API's namespace may be gone, and our rights with it. */
static void need_leftovers(const struct scene *s, struct needs *n)
{
	const char *ns = s->w->root_ref.ns;

	need_list(n, KIND_JOB, s->job_ns, jobs_of(s));
	if (s->w->root || !world_list(s->w, KIND_JOB, s->job_ns, jobs_of(s)))
		return;
	vec_foreach (const struct object *, job, &s->jobs)
		if (s->conf.build_namespace && scene_is_ours(s, job))
			return;
	need_query(n, &(struct world_list){ .kind = KIND_API, .ns = ns, .limit = 1 });
	need_child(n, KIND_SECRET, ns, CREDENTIALS_SECRET);
	need_child(n, KIND_SECRET, ns, API_REPLICAS);
	need_child(n, KIND_SERVICE, ns, API_REPLICAS);
}

static void need_pull_credentials(const struct scene *s, struct needs *n)
{
	need_input(n, KIND_SECRET, s->w->system_ns, s->conf.registry.pull_secret);
	need_child(n, KIND_SECRET, s->w->root_ref.ns, CREDENTIALS_SECRET);
}

static void need_credentials(const struct scene *s, struct needs *n)
{
	if (s->trouble)
		return;
	need_input(n, KIND_SECRET, s->w->system_ns, s->conf.registry.secret);
	if (s->docker_config || s->lacks_token)
		need_child(n, KIND_SECRET, s->push_secret.ns, s->push_secret.name);
	if (s->conf.build_namespace)
		need_pull_credentials(s, n);
}

/* A Job that runs or ended well speaks for itself. */
static bool job_says_enough(const struct scene *s)
{
	const char *state = child_state(s->arena, KIND_JOB, s->job->json);

	if (str_eq(state, "Complete"))
		return !s->pods || s->digest;
	return str_empty(state) && !s->is_queued && !s->hindrance;
}

static void need_job(const struct scene *s, struct needs *n)
{
	const char *ns = s->job_ns;

	need_child(n, KIND_JOB, ns, s->job_name);
	if (!s->looked)
		return;
	/* The Job of an earlier request may still be there, under its own name. */
	if (!s->job && s->noted)
		need_recent_list(n, KIND_JOB, ns, jobs_of(s), NULL);
	if (s->job && !s->is_queued)
		need_recent_list(n, KIND_POD, ns, pods_of(n->arena, s->job->ref.name), NULL);
	if (s->job && lacks_pod(s) &&
		!str_eq(child_state(s->arena, KIND_JOB, s->job->json), "Complete"))
		need_recent_list(n, KIND_EVENT, ns, NULL, refused_pods_of(n->arena, s->job->json));
	if (!s->job || !job_says_enough(s) || scene_is_doubted(s))
		need_credentials(s, n);
}

void scene_needs(const struct scene *s, struct needs *n)
{
	const struct world *w = s->w;

	for (size_t i = 0; i < ARRAY_LEN(config_objects); i++)
		need_input(n, KIND_CONFIG_MAP, w->system_ns, conf_object_name(config_objects[i]));
	need_input(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	if (w->root)
		need_child(n, KIND_CONFIG_MAP, w->root_ref.ns, dockerfile_name(n->arena, w));
	if (!s->job_ns)
		return;
	if (scene_only_pulls(s))
		need_pull_credentials(s, n);
	if (!s->wanted) {
		need_leftovers(s, n);
		return;
	}
	if (s->conf.build_namespace)
		need_credentials(s, n);
	if (!scene_is_ready(s) || scene_is_doubted(s))
		need_job(s, n);
}
