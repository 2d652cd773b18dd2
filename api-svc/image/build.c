#include "api-svc/image/build.h"

#include "api-svc/expose/health_path.h"
#include "api-svc/expose/reach.h"
#include "api-svc/image/known_faults.h"
#include "api-svc/image/recipe.h"
#include "api-svc/image/unpulled.h"
#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/inputs/stage_version.h"
#include "api-svc/names.h"
#include "api-svc/pod/mounts.h"
#include "api-svc/pod/variables.h"
#include "api-svc/workload/target_endpoints.h"
#include "compiler/bundle.h"
#include "compiler/conf.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/build.h"
#include "lib/api/dockerfile.h"
#include "lib/api/limit/policies.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	QUEUED_S = 60, /* the end of another build usually comes first */
};

/* As the last pass left it. */
static const struct json *built_before(const struct world *w)
{
	const struct json *c = status_condition(w->root, COND_BUILT);

	return str_eq(json_get_str(c, "status"), "True") ? c : NULL;
}

void build_need(const struct inputs *in, struct needs *n)
{
	const struct world *w = in->world;
	const char *name = names_dockerfile(w->arena, w->root_ref.name);
	struct child c;

	if (world_child(w, KIND_CONFIG_MAP, name, &c))
		need_kept_child(n, KIND_CONFIG_MAP, w->root_ref.ns, name);
}

bool build_may_have_image(const struct inputs *in)
{
	const struct json *map = world_get(
		in->world, KIND_CONFIG_MAP, in->ns, names_dockerfile(in->arena, in->name));
	struct build_result result;

	return in->api.image || json_path(in->world->root, "status", "image", NULL) ||
	       in->api.rollback_to ||
	       (build_result_read(in->arena, map, &result) && result.state == BUILD_READY);
}

static struct contract_words words(struct arena *a, const struct vec *from)
{
	struct contract_words to = { arena_alloc(a, (from->n + 1) * sizeof(*to.at)), 0 };

	vec_foreach (const char *, word, from)
		to.at[to.n++] = word;
	return to;
}

static const struct contract_assertion *backend_jwt(const struct inputs *in)
{
	struct contract_assertion *s = arena_alloc(in->arena, sizeof(*s));

	if (!in->conf.backend_jwt)
		return NULL;
	*s = (struct contract_assertion){
		.issuer = in->conf.backend_jwt_issuer,
		.audience = words(in->arena, &in->conf.backend_jwt_audience),
		.dialect = in->conf.backend_jwt_dialect,
		.restricted = words(in->arena, &in->conf.backend_jwt_restricted),
		.lifetime_s = (uint32_t)(in->conf.backend_jwt_ms / 1000),
	};
	return s;
}

/* Returns in->policies for the stage. An API without `cost` gets the namespace's plans without
 * their cost, so that a limit on cost changes neither its stage nor its counters. */
static const struct policies *limits_of_stage(const struct inputs *in)
{
	struct policies *all;

	if (!in->policies || in->scan.n_with_cost > 0)
		return in->policies;
	all = arena_alloc(in->arena, sizeof(*all));
	for (enum policy_list list = 0; list < POLICY_LISTS; list++)
		vec_foreach (struct policy *, p, &in->policies->lists[list]) {
			struct policy *copy = arena_alloc(in->arena, sizeof(*copy));

			*copy = *p;
			if (list != POLICY_RESOURCE)
				copy->cost = 0;
			vec_add(in->arena, &all->lists[list], copy);
		}
	return all;
}

struct toolkit_inputs build_inputs(const struct inputs *in)
{
	struct toolkit_settings s = toolkit_settings_default();
	struct toolkit_inputs ret;

	s.default_security = securities_default(in);
	s.jwt_header = in->conf.jwt_header;
	s.verify_hostname = in->conf.verify_hostname;
	s.limit_headers = in->conf.limit_headers || in->api.portal.plans.n > 0;
	s.hook_ms = (uint32_t)in->conf.hook_ms;
	s.hook_kilobytes = (uint32_t)in->conf.hook_kilobytes;
	s.validate_requests = in->conf.validate_requests;
	s.validate_responses = in->conf.validate_responses;
	s.token_cache_entries = in->conf.token_cache ? (uint32_t)in->conf.token_cache_entries : 0;
	s.token_cache_s = (in->conf.token_cache_ms + 999) / 1000;
	s.http_port = (uint16_t)in->conf.http_port;
	s.https_port = (uint16_t)in->conf.https_port;
	s.forwards_health = health_is_left_to_route(in);
	s.redirects_http = in->api.redirects_http;
	if (targets_have_port(in, s.token_port))
		s.token_port = 0; /* backends in the pod were there first */
	ret = (struct toolkit_inputs){ in->documents, in->n_documents, in->securities,
		in->n_securities, in->endpoints, in->n_endpoints, limits_of_stage(in), s,
		in->certificates, in->n_certificates, in->scripts, in->n_scripts, backend_jwt(in),
		.fields = in->scan.fields };
	ret.stage_version = stage_need_of(in->arena, &ret, &in->scan).version;
	return ret;
}

static const char *version(const struct inputs *in)
{
	return in->scan.n_documents > 0 ? in->scan.documents[0].version : NULL;
}

/* Everything that shapes the image, and nothing that does not. */
static char *input_hash(struct arena *a, const struct build *b)
{
	char *text = arena_printf(a, "%s\n%s", b->documents_sha256, dockerfile_text(a, b->recipe));

	return sha256_hex(a, text, strlen(text));
}

static bool bundle_make(struct inputs *in, const struct toolkit_inputs *inputs, struct build *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct err err;
	const char *bundle = bundle_text(scratch, inputs, &err);

	if (!bundle) {
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
			"%s; divide the operations among several APIs", err.msg);
		return false;
	}
	ret->documents_sha256 = sha256_hex(in->arena, bundle, strlen(bundle));
	if (in->api.shared_gateway) {
		size_t n;
		const char *packed = gzip_pack(scratch, bundle, strlen(bundle), &n);

		ret->bundle = base64_encode(in->arena, packed, n);
	}
	return true;
}

static bool stage_text_make(
	struct inputs *in, const struct toolkit_inputs *inputs, struct build *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	ret->stage = arena_dup(in->arena, stage_text(scratch, inputs));
	if (strlen(ret->stage) <= STAGE_MAX_PACKED)
		return true;
	inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
		"the API's settings, certificates, issuers and limits take %zu kB when packed, the limit is %d kB; "
		"the largest part is %s",
		strlen(ret->stage) / 1024, STAGE_MAX_PACKED / 1024,
		stage_largest_part(scratch, inputs));
	return false;
}

/* Any other spec.image may be of an earlier release, and need not fit the documents. */
static bool image_has_these_documents(const struct inputs *in, const struct build *b)
{
	const char *name = arena_dupn(in->arena, in->api.image, strcspn(in->api.image, "@"));

	return str_ends(name, arena_printf(in->arena, "-%.12s", b->input_hash));
}

/* An upgrade of the operator changes the input hash, so a member also records its bundle's hash. */
bool build_reproduces_image(const struct inputs *in, const struct build *b)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);
	const char *ref = in->api.image ? in->api.image : json_get_str(in->rollback, "ref");

	if (str_eq(json_get_str(running, "ref"), ref) &&
		str_eq(json_get_str(running, "documentsHash"), b->documents_sha256))
		return true;
	if (in->rollback)
		return str_eq(json_get_str(in->rollback, "inputHash"), b->input_hash) ||
		       str_eq(json_get_str(in->rollback, "documentsHash"), b->documents_sha256);
	return image_has_these_documents(in, b);
}

/* Assumes that the image has the API's documents. They need not be valid, since nothing is built.
 */
static struct check unknown_image_check(
	const struct inputs *in, const struct toolkit_inputs *inputs)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_diagnostics ignored = { 0 };

	return known_faults_check(in, toolkit_compile(scratch, inputs, &ignored));
}

/* Returns the compiler's inputs. The first scan has judged the policies' defaults without knowing
 * how much of the stage the certificates, issuers and limits take, so it is repeated if the stage
 * is too large. */
static struct toolkit_inputs inputs_fit_stage(struct inputs *in)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_inputs inputs = build_inputs(in);

	if (in->api_policies.n == 0 || strlen(stage_text(scratch, &inputs)) <= STAGE_MAX_PACKED)
		return inputs;
	inputs.fields = in->api.settings;
	toolkit_scan(in->arena, &inputs, &in->scan);
	return build_inputs(in);
}

void build_compile(struct inputs *in, struct build *ret)
{
	struct toolkit_inputs inputs = inputs_fit_stage(in);
	const struct conf_registry *r = &in->conf.registry;
	const bool runs_image = !in->api.shared_gateway;
	const struct contract *c;
	bool is_own_build;

	if (!bundle_make(in, &inputs, ret))
		return;
	ret->recipe = recipe_make(in, ret->documents_sha256);
	ret->input_hash = input_hash(in->arena, ret);
	is_own_build = in->api.image && image_has_these_documents(in, ret);
	in->image_stage_version = stage_version_of_image(in, is_own_build);
	if (is_own_build) /* the settings depend on the version, which only the tag has revealed */
		inputs = build_inputs(in);
	if (!stage_text_make(in, &inputs, ret))
		return;
	if (runs_image && in->image_stage_version < inputs.stage_version) {
		stage_version_refuse(in, stage_need_of(in->arena, &inputs, &in->scan));
		return;
	}
	if (runs_image && in->api.image && !is_own_build && in->image_stage_version == 1) {
		api_policies_refuse_image(in);
		ret->known_faults = unknown_image_check(in, &inputs);
		return;
	}
	c = toolkit_compile(in->arena, &inputs, &in->diagnostics);
	if (!c) {
		inputs_problem(in, PROBLEM_INVALID, diagnostics_reason(&in->diagnostics), "%s",
			diagnostics_errors(in->arena, &in->diagnostics));
		return;
	}
	in->compiled = true;
	if (!variables_check(in, c))
		return;
	reach_check(in, c);
	ret->contract = c;
	ret->known_faults = runs_image ? known_faults_check(in, c) : CHECK_NONE;
	if (r->type != REGISTRY_NONE && r->repository)
		ret->image = conf_image(in->arena, r, in->world->root_ref,
			api_tag_base(in->arena, &in->api, version(in)), ret->input_hash);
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

/* status.image, or an entry of status.history. */
static struct image image_of(const struct json *i)
{
	return (struct image){ json_get_str(i, "ref"), json_get_str(i, "digest"),
		json_get_str(i, "inputHash") };
}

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

static struct check build_one(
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

struct check build_decide(
	struct plan *p, struct inputs *in, const struct build *b, struct image *ret_image)
{
	struct image image = image_of(json_path(p->world->root, "status", "image", NULL));
	struct check built;

	if (in->api.image) {
		*ret_image = (struct image){ in->api.image, NULL, NULL };
		return check_ok(p->arena, COND_BUILT, REASON_IMAGE_PROVIDED,
			"spec.image is used, nothing is built");
	}
	if (in->rollback) {
		*ret_image = image_of(in->rollback);
		return check_ok(p->arena, COND_BUILT, REASON_IMAGE_PROVIDED,
			"spec.rollbackTo is used, nothing is built");
	}
	if (!b->image)
		return check_failed(p->arena, COND_BUILT, REASON_REGISTRY_NOT_CONFIGURED,
			PATIENCE_LATE,
			"no registry is configured; set dockerRegistry in ConfigMap controller-config, namespace %s",
			p->world->system_ns);
	built = build_one(p, in, b, &image);
	if (built.state != CHECK_OK && already_running(in, b, &image))
		built = still_built(p);
	if (built.state == CHECK_OK)
		*ret_image = image;
	return built;
}

/* Returns the runtime image from which the image was built, or NULL if that is not known. The input
 * hash covers the runtime image's name. */
static const char *image_runtime(
	const struct inputs *in, const struct build *b, const struct image *image)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);

	if (in->api.image ? image_has_these_documents(in, b)
			  : str_eq(image->input_hash, b->input_hash))
		return in->conf.runtime_image;
	if (in->rollback)
		return json_get_str(in->rollback, "runtimeImage");
	return str_eq(json_get_str(running, "ref"), image->ref)
		       ? json_get_str(running, "runtimeImage")
		       : NULL;
}

void build_record(
	struct plan *p, const struct inputs *in, const struct build *b, const struct image *image)
{
	struct json *status =
		json_dup(p->arena, json_path(p->world->root, "status", "image", NULL));

	if (image->ref)
		status = json_prune(json_format(p->arena,
			"{'ref':%s,'digest':%s,'inputHash':%s,'runtimeImage':%s}", image->ref,
			image->digest, image->input_hash, image_runtime(in, b, image)));
	if (image->ref && (image->digest || in->compiled)) {
		json_set_str(p->arena, status, "title", in->scan.documents[0].title);
		json_set_str(p->arena, status, "version", version(in));
		json_set_str(p->arena, status, "builtBy",
			in->rollback ? json_get_str(in->rollback, "builtBy") : BUILT_BY);
	}
	if (image->ref && in->image_stage_version > 1)
		json_set_int(p->arena, status, "stageVersion", in->image_stage_version);
	if (image->ref && in->api.shared_gateway)
		json_set_str(p->arena, status, "documentsHash", b->documents_sha256);
	json_set(p->arena, p->status, "image", status);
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
void build_follow(struct plan *p, const struct inputs *in)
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
