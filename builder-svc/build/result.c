#include "builder-svc/build/result.h"

#include <string.h>

#include "builder-svc/build/build.h"
#include "builder-svc/kaniko/pods.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	RETRY_MIN_S = 10,
	RETRY_MAX_S = 300,
};

/* Writes the result beside the request, if it says something new. uid: a ConfigMap that was deleted
 * meanwhile is not made again by this; resourceVersion: nor is a request answered that was not
 * read. */
static bool result_write(const struct scene *s, struct plan *p, struct build_result r)
{
	const struct ref *root = &s->w->root_ref;
	struct json *annotations = json_object(p->arena);
	char *text;

	text = build_result_text(p->arena, &r);
	if (str_eq(text, meta_annotation(s->config_map, ANNOTATION_BUILD_RESULT)))
		return false;
	json_set_str(p->arena, annotations, ANNOTATION_BUILD_RESULT, text);
	plan_apply(p,
		json_prune(json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s,"
			"'uid':%s,'resourceVersion':%s,'annotations':%j}}",
			scene_notes_name(p->arena, root->name), root->ns, meta_uid(s->config_map),
			s->notes_version, annotations)),
		PLAN_FOREIGN);
	return true;
}

static bool note(const struct scene *s, struct plan *p, struct build_result r)
{
	r.input_hash = s->request.input_hash;
	r.image = s->request.image;
	r.force = *build_force(p->arena, &s->request) ? build_force(p->arena, &s->request) : NULL;
	/* Record a Job name even if nothing was built.
	 * A replica with stale data must not give the next Job the first Job's name. */
	if (!r.job)
		r.job = s->job_name;
	r.rootless = r.rootless || s->result.rootless;
	r.build_namespace = s->trouble ? s->result.build_namespace : s->conf.build_namespace;
	return result_write(s, p, r);
}

void note_build_namespace(const struct scene *s, struct plan *p)
{
	struct build_result r = s->result;

	r.build_namespace = s->conf.build_namespace;
	(void)result_write(s, p, r);
}

static struct json *image_ready_data(const struct scene *s, const char *digest, const char *source)
{
	return json_format(s->arena,
		"{'image':%s,'digest':%s,'reference':%s,'inputHash':%s,'source':%s}",
		s->request.image, digest,
		digest ? arena_printf(s->arena, "%s@%s", s->request.image, digest)
		       : s->request.image,
		s->request.input_hash, source);
}

void note_publish_ready(
	const struct scene *s, struct plan *p, const char *digest, const char *cause)
{
	plan_publish_msg(p, SUBJECT_IMAGE_READY,
		(struct msg){ .cause = cause,
			.image = arena_printf(p->arena, "%s@%s", s->request.image, digest) });
}

void note_ready(const struct scene *s, struct plan *p, const char *digest, const char *source)
{
	const char *job = s->job ? s->job->ref.name : NULL;
	struct build_result r = { .state = BUILD_READY, .digest = digest, .source = source };
	bool built = str_eq(source, "build");

	r.job = built ? job : NULL;
	if (!note(s, p, r))
		return;
	plan_event(p, "Normal", built ? REASON_BUILD_SUCCEEDED : REASON_IMAGE_EXISTS,
		built ? "Image %s is built, digest %s"
		      : "Image %s exists, digest %s, nothing to build",
		s->request.image, digest);
	plan_cloud_event(p, "build.image-ready", image_ready_data(s, digest, source));
}

/* What stops a build from beginning. api-svc repeats its request until it is answered. */
void note_waiting(const struct scene *s, struct plan *p, const char *reason, const char *message)
{
	struct build_result r = { .state = BUILD_WAITING, .reason = reason, .message = message };

	if (json_get_int(s->w->observed, "retryAfter", 0) > 0) {
		r.retry_at = s->w->now_s + json_get_int(s->w->observed, "retryAfter", 0);
		r.config = s->fingerprint;
	}
	/* Failures before this are not forgotten: they set the pace of what follows. */
	if (s->answered)
		r.attempts = s->result.attempts;
	if (note(s, p, r)) {
		plan_publish(p, SUBJECT_BUILD_PROGRESS,
			arena_printf(p->arena, "build waits: %s", reason));
		plan_event(p, "Warning", reason, "%s", message);
	}
}

void note_pending(const struct scene *s, struct plan *p, int64_t since, const char *message)
{
	if (note(s, p,
		    (struct build_result){ .state = BUILD_QUEUED,
			    .reason = REASON_BUILD_PENDING,
			    .message = message,
			    .since = since,
			    .attempts = s->answered ? s->result.attempts : 0 }))
		plan_publish(p, SUBJECT_BUILD_PROGRESS, since ? "build is queued" : "build runs");
}

void note_started(const struct scene *s, struct plan *p, const char *job)
{
	plan_event(p, "Normal", "BuildStarted", "Job %s builds image %s", job, s->request.image);
	plan_cloud_event(p, "build.started",
		json_format(p->arena, "{'image':%s,'inputHash':%s,'job':%s}", s->request.image,
			s->request.input_hash, job));
}

static int64_t doubled(int64_t s, int64_t times, int64_t max)
{
	while (times-- > 0 && s < max)
		s *= 2;
	return s < max ? s : max;
}

/* Up to a fifth more, so that many do not come back in step; the same for the same object and
 * attempt. */
static int64_t spread(const struct scene *s, int64_t ms, int64_t attempt)
{
	char *text = arena_printf(s->arena, "%s/%lld", meta_uid(s->w->root), (long long)attempt);
	unsigned char digest[SHA256_BYTES];

	sha256(text, strlen(text), digest);
	return ms + ms / 5 * digest[0] / 255;
}

static const char *failure_reason(const struct scene *s)
{
	json_foreach (c, json_path(s->job->json, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "reason"), "DeadlineExceeded"))
			return REASON_BUILD_DEADLINE;
	if (s->pods)
		vec_foreach (const struct object *, pod, &s->pods->items)
			if (str_eq(json_str(json_path(pod->json, "status", "reason", NULL)),
				    "DeadlineExceeded"))
				return REASON_BUILD_DEADLINE;
	return REASON_BUILD_FAILED;
}

void note_failed(const struct scene *s, struct plan *p)
{
	int64_t attempts = s->answered ? s->result.attempts + 1 : 1;
	int64_t delay_ms =
		spread(s, 1000 * doubled(RETRY_MIN_S, attempts - 1, RETRY_MAX_S), attempts);
	struct build_result r = {
		.state = BUILD_FAILED,
		.reason = failure_reason(s),
		.message = s->pods && s->pods->items.n == 0 && s->hindrance
				   ? s->hindrance
				   : verdict_failure(s->arena, s->pods, &s->login),
		.job = s->job->ref.name,
		.job_uid = meta_uid(s->job->json),
		.attempts = attempts,
		.retry_at = s->w->now_s + delay_ms / 1000,
		.config = s->fingerprint,
	};

	(void)note(s, p, r);
	plan_publish_msg(p, SUBJECT_BUILD_FAILED,
		(struct msg){ .cause = "build failed", .image = s->request.image });
	plan_event(p, "Warning", r.reason, "Job %s failed (attempt %lld): %s", r.job,
		(long long)attempts, r.message);
	plan_cloud_event(p, "build.failed",
		json_format(p->arena,
			"{'image':%s,'inputHash':%s,'job':%s,'reason':%s,'message':%s,'attempts':%l}",
			s->request.image, s->request.input_hash, r.job, r.reason, r.message,
			attempts));
}

void note_rootless(const struct scene *s, struct plan *p)
{
	if (note(s, p,
		    (struct build_result){ .state = BUILD_QUEUED,
			    .reason = REASON_BUILD_PENDING,
			    .message =
				    "the namespace forbids running as root, so the image is built as a non-root user",
			    .rootless = true }))
		plan_publish(p, SUBJECT_BUILD_PROGRESS, "build without root");
}

/* The result is written before its event is published. */
void note_ready_again(const struct scene *s, struct plan *p)
{
	if (s->conf.build_namespace)
		(void)note(s, p, s->result);
	plan_cloud_event_if_missing(
		p, "build.image-ready", image_ready_data(s, s->result.digest, s->result.source));
}
