#include "api-svc/image/request.h"

#include "api-svc/image/build.h"
#include "api-svc/image/unpulled.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/mounts.h"
#include "compiler/conf.h"
#include "lib/api/build.h"
#include "lib/api/dockerfile.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	QUEUED_S = 60, /* the end of another build usually comes first */
};

void request_need(const struct inputs *in, struct needs *n)
{
	const struct world *w = in->world;
	const char *name = names_dockerfile(w->arena, w->root_ref.name);
	struct child c;

	if (world_child(w, KIND_CONFIG_MAP, name, &c))
		need_kept_child(n, KIND_CONFIG_MAP, w->root_ref.ns, name);
}

/* ---- the inputs of a build ---- */

static void apply_definitions(
	struct plan *p, const struct inputs *in, struct build_request *request)
{
	for (size_t i = 0; i < in->n_documents; i++) {
		const char *entry;
		struct json *copy = definitions_copy(in, i, &entry);

		vec_add(p->arena, &request->definitions, arena_dup(p->arena, ref_of(copy).name));
		vec_add(p->arena, &request->entries, arena_dup(p->arena, entry));
		plan_apply(p, copy, 0);
	}
}

static void apply_conf(struct plan *p, const struct inputs *in)
{
	struct toolkit_inputs inputs = build_inputs(in);
	const char *text = json_pretty(p->arena, toolkit_conf_json(p->arena, &inputs));

	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque',"
			"'data':{'" GATEWAY_CONF_KEY "':%s}}",
			names_gateway_conf(p->arena, in->name),
			base64_encode(p->arena, text, strlen(text))),
		0);
}

static void fill_request(
	struct plan *p, const struct inputs *in, const struct build *b, struct build_request *ret)
{
	*ret = (struct build_request){
		.input_hash = b->input_hash,
		.documents_sha256 = b->documents_sha256,
		.image = b->image,
		.recipe = b->recipe,
		.generation = meta_generation(p->world->root),
		.override = in->api.override,
		.attempt = in->api.update_timestamp,
		.mounts = mounts_of_build(in),
		.unpulled = unpulled_digest(in),
	};
}

static void apply_request(
	struct plan *p, const struct inputs *in, const struct build_request *request)
{
	struct json *map = json_format(p->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'annotations':{}},"
		"'data':{'" DOCKERFILE_KEY "':%s}}",
		names_dockerfile(p->arena, in->name), dockerfile_text(p->arena, request->recipe));
	struct json *annotations =
		json_sub(p->arena, json_sub(p->arena, map, "metadata"), "annotations");

	json_set_str(
		p->arena, annotations, ANNOTATION_BUILD, build_request_text(p->arena, request));
	json_set_str(p->arena, annotations, ANNOTATION_TRACE, p->traceparent);
	plan_apply(p, map, 0);
}

/* ---- what became of it ---- */

static struct check result_check(const struct plan *p, const struct build_result *r)
{
	switch (r->state) {
	case BUILD_READY:
		if (str_eq(r->source, "registry"))
			return check_ok(p->arena, COND_BUILT, REASON_IMAGE_EXISTS,
				"the registry has the image for this content");
		return check_ok(p->arena, COND_BUILT, REASON_BUILD_SUCCEEDED,
			"the image for this content was built and pushed%s%.16s",
			r->builder ? " by builder " : "", r->builder ? r->builder : "");
	case BUILD_QUEUED:
		/* If a retry counted as progress, each one would restart the grace period. */
		if (r->attempts > 0)
			return check_failed(p->arena, COND_BUILT, REASON_BUILD_FAILED,
				PATIENCE_LATE,
				"attempt %lld of the build has failed, and the next one has not finished; the API's Events show the cause",
				(long long)r->attempts);
		return check_progressing(p->arena, COND_BUILT, REASON_BUILD_PENDING, "%s",
			r->message ? r->message : "waiting for other builds to finish");
	case BUILD_WAITING:
	case BUILD_FAILED:
		break;
	}
	return check_failed(p->arena, COND_BUILT, r->reason ? r->reason : REASON_BUILD_FAILED,
		PATIENCE_LATE, "%s", r->message ? r->message : "");
}

struct check request_apply(
	struct plan *p, const struct inputs *in, const struct build *b, struct image *image)
{
	const char *note = names_dockerfile(p->arena, in->name);
	const struct json *map = world_get(p->world, KIND_CONFIG_MAP, in->ns, note);
	struct build_request request;
	struct build_result result;

	fill_request(p, in, b, &request);
	apply_definitions(p, in, &request);
	apply_conf(p, in);
	apply_request(p, in, &request);
	if (build_result_read(p->arena, map, &result) &&
		build_answers(p->arena, &result, &request)) {
		if (result.state == BUILD_READY)
			*image = (struct image){ result.image ? result.image : b->image,
				result.digest, b->input_hash };
		return result_check(p, &result);
	}
	return check_progressing(p->arena, COND_BUILT, REASON_BUILD_PENDING,
		"waiting for the build of image %s", b->image);
}

/* ---- keeping builder-svc at work ---- */

/* Of a stored request that this plan does not renew. While the inputs are invalid, its image may
 * still turn out to be the right one. An attempt then runs to its end, but is not repeated. */
static bool request_is_obsolete(const struct inputs *in, const struct build_record *r)
{
	if (in->api.image || in->api.rollback_to)
		return true;
	return r->is_answered &&
	       (r->result.state == BUILD_FAILED || r->result.state == BUILD_WAITING);
}

/* The result stays, because it has the digest if the same image is requested again. */
static void request_withdraw(struct plan *p, const struct inputs *in)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s}}",
			names_dockerfile(p->arena, in->name)),
		0);
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the request is withdrawn");
}

static bool request_is_open(const struct plan *p, const struct inputs *in,
	const struct build_record *r, bool is_renewed)
{
	if (str_eq(plan_condition_get(p, COND_BUILT)->reason, REASON_BUILD_PENDING))
		return true;
	if ((r->has_result && r->result.state != BUILD_READY) ||
		(r->has_request && !r->is_answered))
		return true;
	return is_renewed && r->result.digest && str_eq(unpulled_digest(in), r->result.digest);
}

/* Lets the stored request rebuild the running image, while invalid inputs give no new request. */
static void stored_request_renew(
	struct plan *p, const struct inputs *in, const struct build_record *r)
{
	struct build_request request = r->request;

	request.unpulled = unpulled_digest(in);
	if (request.unpulled || r->request.unpulled)
		apply_request(p, in, &request);
	if (request.unpulled && r->is_answered)
		plan_check(p, result_check(p, &r->result));
}

/* builder-svc has no status in which it could ask for a requeue, so api-svc repeats the request. */
void request_follow(struct plan *p, const struct inputs *in)
{
	const char *name = names_dockerfile(p->arena, in->name);
	const struct build_record r =
		build_record_read(p->arena, world_get(p->world, KIND_CONFIG_MAP, in->ns, name));
	const bool keeps_stored = !inputs_are_valid(in) && unpulled_can_be_rebuilt(in);
	const bool is_renewed = keeps_stored || plan_apply_find(p, KIND_CONFIG_MAP, name);

	if (keeps_stored)
		stored_request_renew(p, in, &r);
	if (r.has_request && !is_renewed && request_is_obsolete(in, &r)) {
		request_withdraw(p, in);
	} else if ((r.has_request || is_renewed) && request_is_open(p, in, &r, is_renewed)) {
		plan_publish(p, SUBJECT_BUILD_REQUEST, "the image is not built yet");
		plan_revisit(p, r.result.since > 0 ? QUEUED_S : PLAN_POLL_S);
	}
}
