#include "builder-svc/build/result.h"

#include <string.h>

#include "builder-svc/build/build.h"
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
	REBUILD_S = 3600, /* between rebuilds, because a rebuild does not fix every pull failure */
};

/* Writes the result's annotation, and returns false if it is unchanged. The write has two
 * preconditions: the uid, so that a deleted ConfigMap is not created again, and the
 * resourceVersion, so that this result is not attached to a newer request. */
static bool annotation_write(const struct build *b, struct plan *p, const struct build_result *r)
{
	const char *text = build_result_text(p->arena, r);

	if (str_eq(text, meta_annotation(b->config_map, ANNOTATION_BUILD_RESULT)))
		return false;
	plan_apply(p,
		json_prune(json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s,"
			"'uid':%s,'resourceVersion':%s,'annotations':{'" ANNOTATION_BUILD_RESULT
			"':%s}}}",
			build_config_map_name(b), b->w->root_ref.ns, meta_uid(b->config_map),
			b->version, text)),
		PLAN_FOREIGN);
	return true;
}

/* Writes a result, with the fields that identify the request and those that carry over to later
 * requests. */
static bool result_write(const struct build *b, struct plan *p, struct build_result r)
{
	const struct build_record *record = &b->record;
	const char *force = build_force(p->arena, &record->request);

	r.input_hash = record->request.input_hash;
	r.image = record->request.image;
	r.force = *force ? force : NULL;
	r.job = b->attempt.name; /* always recorded: the next Job's name depends on it (ADR 25) */
	r.rootless = r.rootless || build_root_was_refused(b);
	return annotation_write(b, p, &r);
}

/* ---- image-ready ---- */

static const char *image_reference(const struct build *b, struct plan *p, const char *digest)
{
	return arena_printf(p->arena, "%s@%s", b->record.request.image, digest);
}

static void image_ready_publish(
	const struct build *b, struct plan *p, const char *digest, const char *cause)
{
	plan_publish_msg(p, SUBJECT_IMAGE_READY,
		(struct msg){ .cause = cause, .image = image_reference(b, p, digest) });
}

static struct json *image_ready_data(
	const struct build *b, struct plan *p, const struct build_result *r)
{
	return json_prune(json_format(p->arena,
		"{'image':%s,'digest':%s,'reference':%s,'inputHash':%s,'source':%s,'builder':%s}",
		b->record.request.image, r->digest, image_reference(b, p, r->digest),
		b->record.request.input_hash, r->source, r->builder));
}

static void ready_write(const struct build *b, struct plan *p, struct build_result r)
{
	r.state = BUILD_READY;
	/* api-svc sets `unpulled` to ask for a rebuild when pods cannot pull the image. If they
	 * cannot pull this one either, the next rebuild must wait until retry_at. */
	if (b->record.request.unpulled)
		r.retry_at = b->w->now_s + REBUILD_S;
	(void)result_write(b, p, r);
	plan_cloud_event(p, "build.image-ready", image_ready_data(b, p, &r));
}

void result_built(const struct build *b, struct plan *p, const char *digest)
{
	/* The message is only planned here. It is sent after the result has been stored. */
	image_ready_publish(
		b, p, digest, arena_printf(p->arena, "image is built by %s", b->attempt.builder));
	ready_write(b, p,
		(struct build_result){
			.digest = digest, .source = "build", .builder = b->attempt.builder });
	plan_event(p, "Normal", REASON_BUILD_SUCCEEDED, "Image %s is built, digest %s",
		b->record.request.image, digest);
}

void result_found(const struct build *b, struct plan *p, const char *digest)
{
	image_ready_publish(b, p, digest, "image exists");
	ready_write(b, p, (struct build_result){ .digest = digest, .source = "registry" });
	plan_event(p, "Normal", REASON_IMAGE_EXISTS, "Image %s exists, digest %s, nothing to build",
		b->record.request.image, digest);
}

/* Returns whether to repeat ImageReady, which is the reply to a new BuildRequested from api-svc.
 *
 * A reconcile may also be caused by a redelivered message or a changed Job. Those need no reply,
 * because the watcher tells api-svc when the stored result changes.
 *
 * An API with spec.image gets no reply either: an older api-svc would send another request, in an
 * endless loop. */
static bool image_ready_is_expected(const struct build *b)
{
	const bool is_first_delivery = b->w->attempt <= 1;
	const bool is_change_event = b->w->moved.n > 0;

	return is_first_delivery && !is_change_event && !build_image_is_provided(b);
}

void result_repeat(const struct build *b, struct plan *p)
{
	const struct build_result *r = &b->record.result;

	plan_cloud_event_if_missing(p, "build.image-ready", image_ready_data(b, p, r));
	if (image_ready_is_expected(b))
		image_ready_publish(b, p, r->digest, "image is ready");
}

/* ---- failure ---- */

/* Returns how often the current request has failed. A stored result that answers an earlier request
 * does not count. */
static int64_t attempts_failed(const struct build *b)
{
	return b->record.is_answered ? b->record.result.attempts : 0;
}

/* Exponential backoff with up to 20 % of jitter. The jitter is derived from the API's uid, so that
 * all replicas agree. */
static int64_t backoff_s(const struct build *b, int64_t attempts)
{
	const char *seed =
		arena_printf(b->arena, "%s/%lld", meta_uid(b->w->root), (long long)attempts);
	unsigned char digest[SHA256_BYTES];
	int64_t s = RETRY_MIN_S;

	for (int64_t i = 1; i < attempts && s < RETRY_MAX_S; i++)
		s *= 2;
	s = s < RETRY_MAX_S ? s : RETRY_MAX_S;
	sha256(seed, strlen(seed), digest);
	/* The hash's first byte (0 to 255) selects a jitter between 0 and s / 5. */
	return s + s / 5 * digest[0] / 255;
}

void result_failed(const struct build *b, struct plan *p)
{
	const struct build_request *request = &b->record.request;
	const struct attempt *attempt = &b->attempt;
	const int64_t attempts = attempts_failed(b) + 1;

	(void)result_write(b, p,
		(struct build_result){
			.state = BUILD_FAILED,
			.reason = attempt->reason,
			.message = attempt->message,
			.job_uid = attempt->uid,
			.attempts = attempts,
			.retry_at = b->w->now_s + backoff_s(b, attempts),
			.config = b->config.fingerprint,
		});
	plan_publish_msg(p, SUBJECT_BUILD_FAILED,
		(struct msg){ .cause = "build failed", .image = request->image });
	plan_event(p, "Warning", attempt->reason, "%s failed (attempt %lld): %s", attempt->title,
		(long long)attempts, attempt->message);
	plan_cloud_event(p, "build.failed",
		json_format(p->arena,
			"{'image':%s,'inputHash':%s,'job':%s,'reason':%s,'message':%s,'attempts':%l}",
			request->image, request->input_hash, attempt->name, attempt->reason,
			attempt->message, attempts));
}

/* ---- progress ---- */

void result_waiting(const struct build *b, struct plan *p, const char *reason, const char *message)
{
	struct build_result r = { .state = BUILD_WAITING,
		.reason = reason,
		.message = message,
		.attempts = attempts_failed(b) };

	if (b->lookup.retry_after_s > 0) {
		r.retry_at = b->w->now_s + b->lookup.retry_after_s;
		r.config = b->config.fingerprint;
	}
	if (!result_write(b, p, r))
		return;
	plan_publish(p, SUBJECT_BUILD_PROGRESS, arena_printf(p->arena, "build waits: %s", reason));
	plan_event(p, "Warning", reason, "%s", message);
}

void result_pending(
	const struct build *b, struct plan *p, int64_t queued_since, const char *message)
{
	if (result_write(b, p,
		    (struct build_result){ .state = BUILD_QUEUED,
			    .reason = REASON_BUILD_PENDING,
			    .message = message,
			    .since = queued_since,
			    .attempts = attempts_failed(b) }))
		plan_publish(
			p, SUBJECT_BUILD_PROGRESS, queued_since ? "build is queued" : "build runs");
}

void result_started(const struct build *b, struct plan *p)
{
	const struct build_request *request = &b->record.request;

	plan_event(p, "Normal", "BuildStarted", "%s builds image %s", b->attempt.title,
		request->image);
	plan_cloud_event(p, "build.started",
		json_format(p->arena, "{'image':%s,'inputHash':%s,'job':%s}", request->image,
			request->input_hash, b->attempt.name));
}

void result_rootless(const struct build *b, struct plan *p)
{
	if (result_write(b, p,
		    (struct build_result){ .state = BUILD_QUEUED,
			    .reason = REASON_BUILD_PENDING,
			    .message =
				    "the namespace forbids running as root, so builder append builds the image instead of Kaniko",
			    .rootless = true }))
		plan_publish(p, SUBJECT_BUILD_PROGRESS, "build without root");
}
