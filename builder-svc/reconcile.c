#include "builder-svc/reconcile.h"

#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/kaniko/copies.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/pods.h"
#include "builder-svc/kaniko/queue.h"
#include "builder-svc/kaniko/stages.h"
#include "lib/api/api.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	ENDING_MS = 1000, /* its pod has ended, they say, but the server does not show it yet */
	GONE_MS = 200,	  /* until a deleted Job has gone */
	TRACEPARENT_LENGTH = 55,
};

void build_needs(const struct world *w, struct needs *n)
{
	struct scene s;

	scene_read(n->arena, w, &s);
	scene_needs(&s, n);
	turn_needs(&s, n);
	copies_needs(&s, n);
}

/* ---- time ---- */

/* Another configuration is worth another attempt at once. */
static bool is_due(const struct scene *s)
{
	return s->w->now_s >= s->result.retry_at || !str_eq(s->result.config, s->fingerprint);
}

static bool has_failed_before(const struct scene *s)
{
	return s->answered && s->result.state == BUILD_FAILED;
}

/* ---- the registry's answer ---- */

static bool is_complete(const struct scene *s)
{
	return s->job && str_eq(child_state(s->arena, KIND_JOB, s->job->json), "Complete");
}

/* The next thing to do may be a Job. */
static bool may_start(const struct scene *s)
{
	return !s->job && (!s->answered || is_due(s));
}

static bool is_open(const struct scene *s)
{
	return s->configured && !s->trouble && (!scene_is_ready(s) || scene_is_doubted(s));
}

/* Complete, and nobody knows what came of it. */
static bool is_unexplained(const struct scene *s)
{
	return is_complete(s) && !s->digest;
}

/* A credential helper runs only in the Job. A forced build that may not replace its tag takes the
 * image that is there, which has the same inputs. */
bool build_asks_registry(const struct scene *s)
{
	const bool is_forced =
		*build_force(s->arena, &s->request) &&
		!(has_failed_before(s) && verdict_is_immutable_tag(s->result.message));

	return is_open(s) && !s->login.has_helper &&
	       (scene_is_doubted(s) || is_unexplained(s) || (may_start(s) && !is_forced));
}

bool build_lacks_token(const struct scene *s)
{
	return is_open(s) && s->lacks_token &&
	       (scene_is_doubted(s) || is_unexplained(s) || may_start(s) ||
		       (s->is_queued && turn_has_come(s)));
}

static bool registry_has_it(const struct scene *s)
{
	return json_get_bool(s->w->observed, "present", false);
}

static struct json *token_annotations(const struct scene *s, struct plan *p)
{
	struct json *annotations = json_object(p->arena);

	json_set_str(p->arena, annotations, ANNOTATION_EXPIRES_AT,
		arena_printf(p->arena, "%lld", (long long)json_get_int(s->token, "expiresAt", 0)));
	json_set_str(p->arena, annotations, ANNOTATION_GOT_WITH, scene_got_with(s));
	return annotations;
}

/* A Secret of that name that is not ours is the user's choice. */
static void login_write(
	struct plan *p, struct ref at, const char *docker_config, struct json *annotations)
{
	const struct json *live = world_get(p->world, KIND_SECRET, at.ns, at.name);

	if (!docker_config ||
		str_eq(data_entry(p->arena, live, ".dockerconfigjson", NULL), docker_config) ||
		(live && !str_eq(meta_label(live, LABEL_PART_OF), PART_OF)))
		return;
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'namespace':%s,"
			"'annotations':%j},'type':'kubernetes.io/dockerconfigjson',"
			"'data':{'.dockerconfigjson':%s}}",
			at.name, at.ns, annotations,
			base64_encode(p->arena, docker_config, strlen(docker_config))),
		PLAN_UNOWNED);
}

static void credentials(const struct scene *s, struct plan *p)
{
	login_write(p, s->push_secret, s->docker_config, s->token ? token_annotations(s, p) : NULL);
}

/* One of that name that is not ours stays. */
static void shared_ends(struct plan *p, enum kind kind, const char *name)
{
	const struct world *w = p->world;
	const struct object *o = world_find(w, kind, w->root_ref.ns, name);

	if (object_exists(o) && str_eq(meta_label(o->json, LABEL_PART_OF), PART_OF))
		plan_delete(p, o->ref, meta_uid(o->json));
}

static void pull_password_write(const struct scene *s, struct plan *p)
{
	if (s->pull_config)
		login_write(p, (struct ref){ KIND_SECRET, s->w->root_ref.ns, CREDENTIALS_SECRET },
			s->pull_config, NULL);
	else
		shared_ends(p, KIND_SECRET, CREDENTIALS_SECRET);
}

/* Another reconcile follows when the Job is gone. */
static bool job_delete(struct plan *p, const struct object *job)
{
	plan_delete(p, job->ref, meta_uid(job->json));
	plan_requeue(p, GONE_MS);
	return true;
}

/* ---- the rules: the first that decides ends the list ---- */

static bool provided_image_gets_pull_password(const struct scene *s, struct plan *p)
{
	if (!scene_only_pulls(s))
		return false;
	pull_password_write(s, p);
	if (s->noted)
		note_build_namespace(s, p);
	return false;
}

/* No API, or none that wants an image: what still runs is stopped; with the namespace's last API
 * what all of them use goes. */
static bool nothing_is_wanted(const struct scene *s, struct plan *p)
{
	const struct world *w = s->w;
	const struct world_list *apis = world_list(w, KIND_API, w->root_ref.ns, NULL);

	if (s->wanted)
		return false;
	vec_foreach (const struct object *, job, &s->jobs) {
		if (!scene_is_ours(s, job))
			continue;
		if (!w->root && s->conf.build_namespace)
			job_delete(p, job); /* no owner reference crosses namespaces */
		else if (scene_is_unfinished(s->arena, job->json))
			plan_delete(p, job->ref, meta_uid(job->json));
	}
	if (!w->root && apis && apis->items.n == 0) {
		shared_ends(p, KIND_SECRET, CREDENTIALS_SECRET);
		shared_ends(p, KIND_SECRET, API_REPLICAS);
		shared_ends(p, KIND_SERVICE, API_REPLICAS);
	}
	return true;
}

static bool outdated_builds_end(const struct scene *s, struct plan *p)
{
	vec_foreach (const struct object *, job, &s->jobs)
		if (scene_is_ours(s, job) && !job_is_for(s->arena, job->json, &s->request) &&
			scene_is_unfinished(s->arena, job->json))
			plan_delete(p, job->ref, meta_uid(job->json));
	return false;
}

/* It replaces a push password from before buildNamespace was set. */
static bool gateways_get_pull_password(const struct scene *s, struct plan *p)
{
	if (!s->conf.build_namespace || s->trouble)
		return false;
	pull_password_write(s, p);
	if (!s->lacks_pull_config || (scene_is_ready(s) && !scene_is_doubted(s)))
		return false;
	note_waiting(s, p, REASON_REGISTRY_NOT_CONFIGURED,
		arena_printf(p->arena,
			"gateways have no password to pull their images: create Secret \"%s/%s\" with username and "
			"password of a user who can only pull, or without entries if nodes need no password",
			s->w->system_ns, s->conf.registry.pull_secret));
	return true;
}

static bool job_has_moved(const struct world *w)
{
	vec_foreach (const struct ref *, r, &w->moved)
		if (r->kind == KIND_JOB)
			return true;
	return false;
}

/* Somebody who asks anew is told again. The end of a Job that was noted already, and a message of
 * ours that comes back, are no news: should the first telling have been lost, the note on the
 * ConfigMap wakes api-svc as well. */
static bool is_asked(const struct world *w)
{
	return w->attempt <= 1 && !job_has_moved(w);
}

/* The finished Job goes, too: its pod still names the digest. */
static bool image_is_pruned(const struct scene *s, struct plan *p)
{
	if (!scene_is_doubted(s))
		return false;
	if (!json_get_bool(s->w->observed, "absent", false)) {
		credentials(s, p); /* the gateways' may be out of date */
		return true;
	}
	if (s->job)
		plan_delete(p, s->job->ref, meta_uid(s->job->json));
	note_waiting(s, p, REASON_IMAGE_MISSING,
		arena_printf(p->arena, "the registry no longer has image %s; it is built again",
			s->request.image));
	return true;
}

static bool image_is_known(const struct scene *s, struct plan *p)
{
	if (!scene_is_ready(s))
		return false;
	note_ready_again(s, p);
	if (is_asked(s->w) && !s->has_image) /* api-svc would ask again, for the pull password */
		note_publish_ready(s, p, s->result.digest, "image is ready");
	return true;
}

/* The Job from before a forced build names a digest that the tag has left. */
static bool force_has_ended(const struct scene *s, struct plan *p)
{
	const struct build_result *r = &s->result;

	if (!s->noted || r->state != BUILD_READY || *build_force(p->arena, &s->request) ||
		!str_eq(r->input_hash, s->request.input_hash) ||
		!str_eq(r->image, s->request.image))
		return false;
	note_publish_ready(s, p, r->digest, "image exists");
	note_ready(s, p, r->digest, "registry");
	return true;
}

static bool job_is_going(const struct scene *s, struct plan *p)
{
	if (!s->job || !meta_deleting(s->job->json))
		return false;
	plan_requeue(p, GONE_MS);
	return true;
}

/* The pod tells of success before the Job controller has counted it. */
static bool build_succeeded(const struct scene *s, struct plan *p)
{
	const char *digest = s->digest;

	if (!digest && is_complete(s) && registry_has_it(s))
		digest = json_get_str(s->w->observed, "digest");
	if (!digest)
		return false;
	note_publish_ready(s, p, digest, "image is built");
	note_ready(s, p, digest, "build");
	copies_delete(s, p);
	return true;
}

static bool text_forbids_root(const char *refusal)
{
	static const char *const signs[] = { "PodSecurity", "security context constraint", "runAs",
		"as root", "capabilities" };

	for (size_t i = 0; refusal && i < ARRAY_LEN(signs); i++)
		if (strstr(refusal, signs[i]))
			return true;
	return false;
}

static bool root_is_refused(const struct scene *s, struct plan *p)
{
	if (!s->job || job_is_rootless(s->job->json) || !text_forbids_root(s->hindrance))
		return false;
	note_rootless(s, p);
	return job_delete(p, s->job);
}

/* The remedy for a pod that cannot start is often a setting, and a Job cannot be edited. */
static bool hindered_job_is_outdated(const struct scene *s, struct plan *p)
{
	const char *config = s->job ? meta_annotation(s->job->json, ANNOTATION_CONFIG) : NULL;

	if (!s->hindrance || !config || str_eq(config, s->fingerprint))
		return false;
	return job_delete(p, s->job);
}

static bool build_runs(const struct scene *s, struct plan *p)
{
	if (!s->job || !s->pods || !scene_is_unfinished(s->arena, s->job->json))
		return false;
	if (s->hindrance)
		note_waiting(s, p, REASON_BUILD_PENDING,
			arena_printf(p->arena, "Job %s: %s", s->job->ref.name, s->hindrance));
	else if (s->answered && (s->result.since > 0 ||
					(s->result.state == BUILD_WAITING && s->pods->items.n > 0)))
		note_pending(s, p, 0,
			arena_printf(p->arena, "Job %s builds the image", s->job->ref.name));
	if (job_has_moved(s->w))
		plan_requeue(p, ENDING_MS);
	return true;
}

/* Noted once; when its time has come the Job makes room for the next one. */
static bool build_failed(const struct scene *s, struct plan *p)
{
	bool noted;

	if (!s->job || s->is_queued || is_complete(s))
		return false;
	noted = has_failed_before(s) && str_eq(s->result.job_uid, meta_uid(s->job->json));
	if (!noted) {
		note_failed(s, p);
		return true;
	}
	return is_due(s) ? job_delete(p, s->job) : true;
}

static bool configuration_is_incomplete(const struct scene *s, struct plan *p)
{
	if (!s->trouble)
		return false;
	if (!s->is_foreign)
		note_waiting(s, p, s->trouble_reason, s->trouble);
	return true;
}

static bool retry_is_not_due(const struct scene *s, struct plan *p UNUSED)
{
	return !s->is_queued && s->answered && !is_due(s);
}

/* Where the registry is named, and what else may be wrong there. */
static const char *registry_setting(const struct scene *s)
{
	const char *ns = s->w->system_ns;
	const char *later = conf_object_name(CONF_REGISTRY);
	bool plain = s->conf.registry.insecure;

	if (json_get(json_get(world_get(s->w, KIND_CONFIG_MAP, ns, later), "data"),
		    "repositoryName"))
		return arena_printf(s->arena, "repositoryName in ConfigMap \"%s/%s\"%s", ns, later,
			plain ? "" : ", and registryType: HTTP if the registry has no TLS");
	return arena_printf(s->arena, "dockerRegistry in ConfigMap \"%s/%s\"%s", ns,
		conf_object_name(CONF_CONTROLLER),
		plain ? "" : ", which begins with http:// if the registry has no TLS");
}

static bool registry_does_not_answer(const struct scene *s, struct plan *p)
{
	const char *message = json_get_str(s->w->observed, "message");
	const char *reason = REASON_REGISTRY_UNAVAILABLE;

	if (!message)
		return false;
	if (str_eq(json_get_str(s->w->observed, "error"), "denied")) {
		reason = REASON_REGISTRY_DENIED;
		message = arena_printf(p->arena, "%s: correct Secret \"%s/%s\"", message,
			s->w->system_ns, s->conf.registry.secret);
	} else if (json_get_bool(s->w->observed, "untrusted", false)) {
		message = arena_printf(p->arena,
			"%s; put its CA into caCertificate of ConfigMap docker-registry-config",
			message);
	} else if (json_get_int(s->w->observed, "retryAfter", 0) > 0) {
		message = arena_printf(
			p->arena, "%s; the request is repeated after its Retry-After", message);
	} else {
		message = arena_printf(p->arena, "%s: check %s", message, registry_setting(s));
	}
	note_waiting(s, p, reason, message);
	return true;
}

static bool image_is_in_the_registry(const struct scene *s, struct plan *p)
{
	if (!registry_has_it(s))
		return false;
	credentials(s, p);
	note_publish_ready(s, p, json_get_str(s->w->observed, "digest"), "image exists");
	note_ready(s, p, json_get_str(s->w->observed, "digest"), "registry");
	return true;
}

/* Complete, but neither its pod nor the registry knows the image: built again. */
static bool image_has_vanished(const struct scene *s, struct plan *p)
{
	if (!is_complete(s))
		return false;
	return job_delete(p, s->job);
}

/* A Job of another request has the name, and nobody needs it any more; or one of an API that had
 * the name before, which the garbage collector is about to take. */
static bool name_is_taken(const struct scene *s, struct plan *p)
{
	const struct object *job = s->in_the_way;

	if (!job || s->is_queued)
		return false;
	if (scene_is_ours(s, job) && !meta_deleting(job->json) &&
		!scene_is_unfinished(s->arena, job->json))
		plan_delete(p, job->ref, meta_uid(job->json));
	plan_requeue(p, GONE_MS);
	return true;
}

/* The note about a Job follows in a reconcile of its own, since the write of the Job may be
 * refused. */
static bool build_is_queued(const struct scene *s, struct plan *p)
{
	if (!s->is_queued)
		return false;
	if (!turn_has_come(s)) {
		note_pending(s, p, s->answered && s->result.since ? s->result.since : s->w->now_s,
			arena_printf(p->arena, "queued: at most %zu builds run at the same time",
				turn_places(s)));
		return true;
	}
	credentials(s, p);
	if (!copies_complete(s, p))
		return true;
	turn_take(s, p);
	note_started(s, p, s->job->ref.name);
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job is resumed");
	return true;
}

static const struct stages *stages_of(const struct scene *s)
{
	return stages_parse(s->arena, data_entry(s->arena, s->config_map, "Dockerfile", NULL));
}

/* A team can edit its Dockerfile, and must not choose what runs beside the push password. */
static bool dockerfile_is_edited(const struct scene *s, struct plan *p)
{
	const struct stages *stages = stages_of(s);

	if (!s->conf.build_namespace ||
		(stages && str_eq(stages->toolkit_image, s->conf.toolkit_image) &&
			str_eq(stages->runtime_image, s->conf.runtime_image)))
		return false;
	note_waiting(s, p, REASON_BUILD_PENDING,
		arena_printf(p->arena,
			"the Dockerfile in ConfigMap \"%s\" is not the expected one: undo edits of it, and check that "
			"api-svc and builder-svc have the same TOOLKIT_IMAGE and RUNTIME_IMAGE",
			ref_of(s->config_map).name));
	return true;
}

static bool build_starts(const struct scene *s, struct plan *p)
{
	const char *apart = s->conf.build_namespace;
	struct job j = {
		.name = s->job_name,
		.api = s->w->root_ref.name,
		.api_ns = s->w->root_ref.ns,
		.build_namespace = apart,
		.mounts = apart ? copies_mounts(s) : s->request.mounts,
		.request = &s->request,
		.force = build_force(p->arena, &s->request),
		.kaniko_image = s->conf.kaniko_image,
		.plain_http = s->conf.registry.insecure,
		.credentials = s->docker_config ? s->push_secret.name : NULL,
		.arguments = s->conf.kaniko_arguments,
		/* Copies need the Job as their owner, so it waits for them. */
		.queued_at = turn_has_come(s) && !apart ? 0 : s->w->now_s,
		.config = s->fingerprint,
		.ca = s->conf.registry.ca,
		.registry = s->image.registry,
		.limit_cpu = s->conf.build_limit_cpu,
		.limit_memory = s->conf.build_limit_memory,
		.service_account = s->conf.build_service_account,
		.cluster_user_ids = s->conf.cluster_user_ids,
		.stages = stages_of(s),
	};

	if (j.stages && (apart || s->result.rootless || s->conf.cluster_user_ids)) {
		j.rootless = true;
		j.kaniko_image =
			json_get_str(s->w->env, "KANIKO_IMAGE"); /* kanikoImg lacks "append" */
	}

	credentials(s, p);
	plan_apply(p, job_manifest(p->arena, &j), PLAN_CREATE | (apart ? PLAN_UNOWNED : 0));
	if (j.queued_at)
		plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job is queued");
	else
		note_started(s, p, j.name);
	return true;
}

static bool (*const rules[])(const struct scene *, struct plan *) = {
	provided_image_gets_pull_password,
	nothing_is_wanted,
	outdated_builds_end,
	gateways_get_pull_password,
	image_is_pruned,
	image_is_known,
	force_has_ended,
	job_is_going,
	build_succeeded,
	root_is_refused,
	hindered_job_is_outdated,
	build_runs,
	build_failed,
	configuration_is_incomplete,
	retry_is_not_due,
	registry_does_not_answer,
	image_is_in_the_registry,
	image_has_vanished,
	name_is_taken,
	build_is_queued,
	dockerfile_is_edited,
	build_starts,
};

/* A note may have been written just before, so that its version is not known: uid alone fences this
 * one. */
void build_show_refusal(const struct world *w, const struct err *refusal, struct plan *p)
{
	struct scene s;

	scene_read(p->arena, w, &s);
	p->keep_status = true;
	if (!s.wanted)
		return;
	s.notes_version = NULL;
	s.trouble = refusal->msg; /* the note must not confirm the pull password */
	if (s.conf.build_namespace &&
		strstr(refusal->msg, arena_printf(p->arena, "in the namespace \"%s\"", s.job_ns)))
		note_waiting(&s, p, REASON_BUILD_PENDING,
			arena_printf(p->arena,
				"the build is refused: %s; buildNamespace is \"%s\", which needs the Role and RoleBinding of 20-builds.yaml",
				refusal->msg, s.job_ns));
	else if (!s.conf.build_namespace && !s.result.rootless && text_forbids_root(refusal->msg))
		note_rootless(&s, p);
	else
		note_waiting(&s, p, REASON_BUILD_PENDING,
			arena_printf(p->arena, "the build is refused: %s",
				failure_of_refusal(p->arena, refusal->msg)));
}

/* A queued build is woken by the end of another API's build, which has another trace. */
static void continue_trace(const struct scene *s, struct plan *p)
{
	const char *trace = meta_annotation(s->config_map, ANNOTATION_TRACE);

	if (trace && strlen(trace) == TRACEPARENT_LENGTH &&
		strspn(trace, "0123456789abcdef-") == TRACEPARENT_LENGTH)
		p->traceparent = trace;
}

bool build_reconcile(const struct world *w, struct plan *p, struct err *err)
{
	struct scene s;

	(void)err;
	scene_read(p->arena, w, &s);
	p->keep_status = true;
	continue_trace(&s, p);
	for (size_t i = 0; i < ARRAY_LEN(rules); i++)
		if (rules[i](&s, p))
			break;
	turn_update(&s, p);
	return true;
}
