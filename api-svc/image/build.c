#include "api-svc/image/build.h"

#include <string.h>

#include "api-svc/expose/health_path.h"
#include "api-svc/expose/reach.h"
#include "api-svc/image/recipe.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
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
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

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
 * their cost, so that a limit on cost changes neither its stage nor its counters. A plan with
 * countTogether keeps its cost, because that is part of the key which all APIs share. */
static const struct policies *limits_of_stage(const struct inputs *in)
{
	struct policies *all;

	if (!in->policies || in->scan.n_with_cost > 0)
		return in->policies;
	all = arena_alloc(in->arena, sizeof(*all));
	*all = policies_copy(in->arena, in->policies);
	for (enum policy_list list = 0; list < POLICY_LISTS; list++)
		vec_foreach (struct policy *, p, &all->lists[list])
			if (list != POLICY_RESOURCE && p->counting != POLICY_COUNTS_TOGETHER)
				p->cost = 0;
	return all;
}

struct toolkit_inputs build_inputs(const struct inputs *in)
{
	struct toolkit_settings s = toolkit_settings_default();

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
	s.forwards_health = health_is_left_to_api(in);
	s.redirects_http = in->api.redirects_http;
	if (targets_have_port(in, s.token_port))
		s.token_port = 0; /* backends in the pod were there first */
	return (struct toolkit_inputs){ in->documents, in->n_documents, in->securities,
		in->n_securities, in->endpoints, in->n_endpoints, limits_of_stage(in), s,
		in->certificates, in->n_certificates, in->scripts, in->n_scripts, backend_jwt(in),
		.fields = in->scan.fields };
}

const char *build_version(const struct inputs *in)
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

/* Returns whether the tag of spec.image shows that it was built from other documents. A tag without
 * a hash shows nothing, so the gateway's launcher has to compare the documents. */
static bool image_has_other_documents(const struct inputs *in, const struct build *b)
{
	const char *hash = conf_tag_hash_find(in->arena, in->api.image);

	return hash && strncmp(hash, b->documents_sha256, TAG_DOCUMENTS_DIGITS) != 0;
}

/* The history does not save hooks, so a rollback's bundle may differ from the compiled one. A
 * member loads the compiled one, and is refused in that case. */
const char *build_image_documents(const struct inputs *in, const struct build *b)
{
	if (in->rollback.entry && !in->api.shared_gateway)
		return json_get_str(in->rollback.entry, "documentsHash");
	return b->documents_sha256;
}

/* An upgrade of the operator changes the input hash, but not the bundle's hash. */
bool build_reproduces_image(const struct inputs *in, const struct build *b)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);
	const char *ref = in->api.image ? in->api.image : json_get_str(in->rollback.entry, "ref");

	if (str_eq(json_get_str(running, "ref"), ref) &&
		str_eq(json_get_str(running, "documentsHash"), b->documents_sha256))
		return true;
	if (in->rollback.entry)
		return str_eq(json_get_str(in->rollback.entry, "inputHash"), b->input_hash) ||
		       str_eq(json_get_str(in->rollback.entry, "documentsHash"),
			       b->documents_sha256);
	return conf_tag_hash_find(in->arena, in->api.image) && !image_has_other_documents(in, b);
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
	inputs.is_accepted_revision = true; /* as in the first scan */
	toolkit_scan(in->arena, &inputs, &in->scan);
	return build_inputs(in);
}

static void errors_report(struct inputs *in, const struct toolkit_diagnostics *diagnostics)
{
	inputs_problem(in, PROBLEM_INVALID, diagnostics_reason(diagnostics), "%s",
		diagnostics_errors(in->arena, diagnostics));
}

static bool scan_refuses_edits(const struct toolkit_scan *scan)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &scan->diagnostics.list)
		if (d->refuses_edits)
			return true;
	return false;
}

/* The first scan precedes the reads that tell an edit from an accepted revision, so it only warns
 * of errors that refuse edits. This repeats it for an edit, and returns false if there are any. */
static bool edit_check(struct inputs *in)
{
	struct toolkit_inputs inputs = build_inputs(in);
	struct toolkit_scan scan;

	if (!scan_refuses_edits(&in->scan))
		return true;
	inputs.fields = in->api.settings;
	toolkit_scan(in->arena, &inputs, &scan);
	if (scan.diagnostics.errors > 0)
		errors_report(in, &scan.diagnostics);
	return scan.diagnostics.errors == 0;
}

void build_compile(struct inputs *in, bool is_accepted_revision, struct build *ret)
{
	struct toolkit_inputs inputs = inputs_fit_stage(in);
	const struct conf_registry *r = &in->conf.registry;
	const struct contract *c;

	inputs.is_accepted_revision = is_accepted_revision;
	if ((!is_accepted_revision && !edit_check(in)) || !bundle_make(in, &inputs, ret))
		return;
	ret->recipe = recipe_make(in, ret->documents_sha256);
	ret->input_hash = input_hash(in->arena, ret);
	if (in->api.image && !in->rollback.entry && image_has_other_documents(in, ret)) {
		inputs_problem(in, PROBLEM_INVALID, REASON_IMAGE_MISMATCH,
			"spec.image %s was built from other documents, overlays or hooks than this API has; apply those that it was built from",
			in->api.image);
		return;
	}
	if (!stage_text_make(in, &inputs, ret))
		return;
	c = toolkit_compile(in->arena, &inputs, &ret->diagnostics);
	if (!c) {
		errors_report(in, &ret->diagnostics);
		return;
	}
	ret->is_compiled = true;
	if (!variables_check(in, c))
		return;
	reach_check(in, c);
	ret->contract = c;
	if (r->type != REGISTRY_NONE && r->repository)
		ret->image = conf_image(in->arena, r, in->world->root_ref,
			api_tag_base(in->arena, &in->api, build_version(in)),
			conf_tag_hash(in->arena, ret->documents_sha256, ret->input_hash));
}
