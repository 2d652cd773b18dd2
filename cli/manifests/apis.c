/* api-svc reports three kinds of results: "diagnostics" about documents, "findings" about fields of
 * the API, and "problems", which fail a condition. This file turns them all into diagnostics for
 * the command line. A problem that the real cluster may not have becomes only a note. */
#include "cli/manifests/apis.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/shutdown.h"
#include "api-svc/pod/variables.h"
#include "api-svc/stage/consumer_plans.h"
#include "api-svc/validate/member.h"
#include "cli/manifests/configmaps.h"
#include "cli/manifests/consumer_keys.h"
#include "cli/manifests/declared.h"
#include "cli/manifests/parts.h"
#include "cli/manifests/references.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/setting.h"
#include "gateway/core/http/members.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* A fixed seed is safe here, because no key derived from it leaves the process. */
#define KEY_SEED "0000000000000000000000000000000000000000000000000000000000000000"

enum {
	MAX_DRAIN_S = 3600, /* the limit of spec.drainSeconds */
	DEFAULT_TIMEOUT_S = 60,
};

/* The state of checking one API. */
struct api_checker {
	struct reader r;
	struct place place; /* names the API in diagnostics */
	struct inputs in;
	struct member_paths member_paths; /* empty unless it is a member that compiles */
	const char *namesake; /* the operator's message about a backend with the API's name */
	struct json *notes;   /* a set, as the keys of an object; NULL if objects are not checked */
	bool is_complete;     /* as in struct manifest_set */
};

struct vec files_sort(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret)
{
	struct vec plain = manifests_parse(a, files, manifests, ret);

	plain = documents_assemble(a, "", &plain, REACH_NEARBY);
	return configmaps_generate(a, &plain, manifests, ret);
}

/* ---- resolving ---- */

/* Returns the in-memory cluster for the APIs of a namespace, and builds it on first use. */
static const struct cluster *cluster_for(struct manifest_set *set, const char *ns)
{
	struct cluster *c = map_get(&set->clusters, span_of(ns));

	if (c)
		return c;
	if (!set->namespaces) {
		set->index = manifests_index(set->a, set->manifests);
		set->namespaces = namespaces_of_manifests(set->a, set->manifests);
	}
	c = arena_alloc(set->a, sizeof(*c));
	*c = cluster_of_namespace(set->namespaces, ns, KEY_SEED);
	map_set(set->a, &set->clusters, span_of(ns), c);
	vec_foreach (const char *, problem, &c->problems)
		if (set->notes)
			json_set_bool(set->a, set->notes, problem, true);
	return c;
}

static bool problem_is_unreadable_document(const struct inputs *in, const struct problem *p)
{
	return !in->scanned && (str_eq(p->reason, REASON_INVALID_DEFINITION) ||
				       str_eq(p->reason, REASON_AMBIGUOUS_DEFINITION));
}

const struct cluster *api_resolve(struct arena *a, struct manifest_set *set,
	const struct manifest *api, struct inputs *ret, struct toolkit_diagnostics *d)
{
	struct reader r = { .a = set->a, .diagnostics = d, .document = api->file };
	struct cluster *c = arena_alloc(a, sizeof(*c));

	*c = *cluster_for(set, ref_of(api->object).ns);
	c->arena = a;
	cluster_read_api(c, cluster_ref(api->object), ret);
	manifests_check_configmaps(&r, &set->index, ref_of(api->object).ns, &ret->api);
	vec_foreach (const struct problem *, p, &ret->problems)
		if (problem_is_unreadable_document(ret, p))
			reader_refuse(&r, "InvalidDocument", manifest_place(set->a, api), "%s",
				p->message);
	return c;
}

/* ---- checking ---- */

static struct place field_place(const struct api_checker *k, const char *path)
{
	return (struct place){ .path = arena_printf(k->r.a, "%s, %s", k->place.path, path) };
}

/* Returns whether the gateway reads this variable. `urls` lists the URL variables that are read.
 * X_basic_username and X_basic_password are read if X_endpoint_0 is among them. */
static bool variable_is_read(struct arena *a, const struct toolkit_names *urls, const char *name)
{
	/* The two suffixes have the same length. */
	if (str_ends(name, "_basic_username") || str_ends(name, "_basic_password"))
		name = arena_printf(a, "%.*s_endpoint_0",
			(int)(strlen(name) - strlen("_basic_username")), name);
	return toolkit_names_contain(urls, name);
}

/* Checks the variables that override endpoints. api-svc's own check cannot be used, because it
 * needs a fully compiled API, and the files may lack objects that the API refers to. */
static void variables_check_endpoints(struct api_checker *k, const struct toolkit_inputs *in)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct toolkit_names urls = toolkit_url_variables(scratch, in);
	const struct place p = field_place(k, "spec.environmentVariables");

	vec_foreach (const struct api_env *, e, &k->in.api.env) {
		const bool is_read = variable_is_read(scratch, &urls, e->name);
		const char *expected =
			is_read ? endpoint_variable_expected(scratch, e->name, e->value) : NULL;

		/* A value with "$(NAME)" cannot be checked, because Kubernetes expands it later. */
		if (expected && !strstr(e->value, "$("))
			reader_refuse(&k->r, "InvalidObject", p,
				"the value of %.100s is not valid, expected %s", e->name, expected);
		else if (!is_read && setting_looks_like_endpoint(e->name))
			reader_warn(&k->r, "FieldIgnored", p,
				"%.100s matches no endpoint of the documents; its name changes with their title and version",
				e->name);
	}
}

/* Repeats the operator's warnings about the Secrets of spec.backendSecrets, and finds a backend
 * with the API's name. It works on a copy of the inputs, because the other results of
 * variables_check are reported elsewhere. */
static void backends_check(
	struct api_checker *k, const struct contract *contract, bool has_all_urls)
{
	struct inputs in = k->in;

	in.problems = in.service_calls = (struct vec){ 0 };
	findings_init(&in.findings, in.arena);
	(void)variables_check(&in, contract);
	k->namesake = backend_services_find_namesake(&in);
	vec_foreach (const struct finding *, f, &in.findings.all)
		if (has_all_urls && f->kind == FINDING_UNUSED &&
			str_eq(f->path, "spec.backendSecrets"))
			reader_warn(
				&k->r, "FieldIgnored", field_place(k, f->path), "%s", f->message);
}

/* Warns of guards that a kind of credentials cannot meet, of missing plans and of backends without
 * their Secret, and refuses the features that a member cannot have.
 * Only a full compilation finds them. Its other diagnostics are dropped, because they may concern
 * the placeholders for missing objects. */
static void contract_check(struct api_checker *k, const struct cluster *c, struct toolkit_inputs in,
	struct toolkit_diagnostics *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct reader r = { .a = k->r.a, .diagnostics = ret };
	struct toolkit_diagnostics found = { 0 };
	const struct contract *contract;

	declared_complete(&k->in, &in, json_array(k->in.arena));
	contract = toolkit_compile(scratch, &in, &found);
	if (!contract)
		return;
	if (k->in.api.shared_gateway) {
		member_validate_features(&k->in, contract);
		k->member_paths = member_paths_of(k->r.a, contract);
	}
	consumer_keys_check(&k->r, k->place, c, k->in.ns, contract);
	/* The URL of a TargetEndpoint that the files lack is only a placeholder. */
	backends_check(k, contract, in.n_endpoints == k->in.n_endpoints);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list) {
		/* In complete files, plans are checked at their Security. */
		if (!str_eq(d->code, "GuardCannotBeMet") &&
			!str_eq(d->code, k->is_complete ? "DefaultSecurityUsed" : "PlanNotFound"))
			continue;
		r.document = arena_dup(r.a, d->document);
		reader_warn(&r, d->code, (struct place){ .path = arena_dup(r.a, d->path) }, "%s",
			d->message);
	}
}

/* Checks the API's documents, and returns the number of errors. With spec.image, the documents are
 * only scanned, as in the operator. */
static size_t documents_check(struct api_checker *k, const struct cluster *c, bool has_image)
{
	const struct toolkit_inputs in = declared_inputs(c, &k->in);
	struct toolkit_scan scan;

	if (k->in.api.env.n > 0)
		variables_check_endpoints(k, &in);
	if (has_image)
		toolkit_scan(k->r.a, &in, &scan);
	else
		toolkit_check_inputs(k->r.a, &in, &scan);
	if (scan.diagnostics.errors == 0)
		contract_check(k, c, in, &scan.diagnostics);
	reader_add_all(&k->r, &scan.diagnostics, true);
	vec_foreach (const char *, note, &scan.diagnostics.notes)
		vec_add(k->r.a, &k->r.diagnostics->notes,
			arena_printf(k->r.a, "note: %s: %s", k->place.path, note));
	changes_note(k->r.a, k->place.path, &k->in.scan.changes, k->r.diagnostics);
	return scan.diagnostics.errors;
}

static void note_add(struct api_checker *k, const char *text)
{
	if (k->notes)
		json_set_bool(k->r.a, k->notes, arena_printf(k->r.a, "%s: %s", k->place.path, text),
			true);
}

/* Notes a timeout that allows calls which a rollout would cut off. The default timeout does too,
 * but only a longer one shows that such calls are expected. */
static void drain_check(struct api_checker *k)
{
	const char *gateway = k->in.api.shared_gateway;
	const uint32_t timeout_ms = k->in.scan.longest_timeout_ms;
	struct inputs pods = k->in;
	int drain_s;

	pods.api = gateways_spec(&k->in, gateway);
	drain_s = shutdown_of(&pods).drain_s;
	if (timeout_ms > DEFAULT_TIMEOUT_S * 1000 && timeout_ms > (uint32_t)drain_s * 1000 &&
		drain_s < MAX_DRAIN_S)
		vec_add(k->r.a, &k->r.diagnostics->notes,
			arena_printf(k->r.a,
				"note: %s: a timeout is %g seconds, but a rollout ends open calls after %d; to let them finish, raise spec.drainSeconds%s%s",
				k->place.path, timeout_ms / 1000.0, drain_s,
				gateway ? arena_printf(k->r.a, " of SharedGateway \"%s\"", gateway)
					: "",
				timeout_ms > MAX_DRAIN_S * 1000
					? arena_printf(k->r.a, ", to at most %d", MAX_DRAIN_S)
					: ""));
}

/* An empty object stands in for a ConfigMap that the files lack. */
static bool controller_config_is_given(const struct inputs *in)
{
	return json_first(world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns,
		       conf_object_name(CONF_CONTROLLER))) != NULL;
}

/* Reports whether the problem would also occur in the real cluster. That cluster may have objects
 * that the files lack, and Secrets in a repository are often encrypted. */
static bool problem_is_certain(const struct inputs *in, const struct problem *p)
{
	return p->kind == PROBLEM_INVALID || str_eq(p->reason, REASON_INVALID_POLICY) ||
	       str_eq(p->reason, REASON_INVALID_API_POLICY) ||
	       str_eq(p->reason, REASON_SIDECAR_CONFLICT) ||
	       str_eq(p->reason, REASON_HOST_NOT_FOUND) ||
	       (str_eq(p->reason, REASON_REF_NOT_PERMITTED) && controller_config_is_given(in));
}

/* Returns whether references_check_api has a warning for the problem. */
static bool problem_is_missing_reference(const struct problem *p)
{
	return (str_eq(p->reason, REASON_SECURITY_NOT_FOUND) ||
		       str_eq(p->reason, REASON_SHARED_GATEWAY_NOT_FOUND) ||
		       str_eq(p->reason, REASON_POLICY_NOT_FOUND)) &&
	       !strstr(p->message, "APIPolicy");
}

static void problem_report(struct api_checker *k, const struct problem *p)
{
	const struct inputs *in = &k->in;

	/* Skip errors in documents, which are reported elsewhere with line numbers, and a missing
	 * default Security, which every cluster has. */
	if (problem_is_unreadable_document(in, p) ||
		str_eq(p->reason, REASON_DEFINITION_NOT_FOUND) ||
		str_eq(p->message, diagnostics_errors(k->r.a, &in->scan.diagnostics)) ||
		(str_eq(p->reason, REASON_SECURITY_NOT_FOUND) &&
			strstr(p->message, DEFAULT_SECURITY)) ||
		(k->is_complete && problem_is_missing_reference(p)))
		return;
	if (str_eq(p->reason, REASON_INTERCEPTOR))
		reader_refuse(&k->r, "InterceptorNotSupported", k->place, "%s", p->message);
	else if (!problem_is_certain(in, p))
		note_add(k, p->message);
	else if (strstr(p->message, "spec.definition.hooks"))
		reader_refuse(&k->r, "InvalidHook", k->place, "%s", p->message);
	else
		reader_refuse(&k->r, "InvalidObject", k->place, "%s", p->message);
}

/* Returns whether the finding depends on the operator's configuration, which allows tolerations and
 * may give a member an Ingress for its certificate. */
static bool finding_needs_configuration(const struct inputs *in, const struct finding *f)
{
	return str_eq(f->path, "spec.placement.tolerations") ||
	       (in->api.shared_gateway && str_eq(f->path, "spec.tlsSecretName"));
}

static void findings_check(struct api_checker *k)
{
	vec_foreach (const struct finding *, f, &k->in.findings.all)
		if (finding_needs_configuration(&k->in, f) && !controller_config_is_given(&k->in))
			note_add(k, f->message);
		else if (finding_is_fatal(f->kind))
			reader_refuse(
				&k->r, "InvalidObject", field_place(k, f->path), "%s", f->message);
		else if (str_eq(f->path, "spec.mode") || str_eq(f->path, "spec.service.acmeHosts"))
			reader_warn(
				&k->r, "FieldIgnored", field_place(k, f->path), "%s", f->message);
}

/* Warns if another Service needs the name of the API or SharedGateway, which is also the name of
 * the gateway's Service. */
static void name_check(struct api_checker *k, const struct cluster *c)
{
	const struct json *service =
		cluster_get(c, (struct ref){ KIND_SERVICE, k->in.ns, k->in.name });
	const struct place place = field_place(k, "metadata.name");

	/* An export of a namespace has the gateway's own Service. */
	if (service && !str_eq(meta_label(service, LABEL_OWNER), k->in.name))
		reader_warn(&k->r, "NameConflict", place,
			"the files have a Service \"%s\", and the gateway's Service needs that name; rename the %s, such as to \"%s-api\", or that Service",
			k->in.name, kind_info(k->in.world->root_ref.kind)->kind, k->in.name);
	else if (k->namesake)
		reader_warn(&k->r, "NameConflict", place, "%s", k->namesake);
}

/* A member of a SharedGateway that was checked earlier. */
struct checked_member {
	struct ref gateway;
	const char *name;
	struct member_paths paths;
};

/* Refuses a member whose paths conflict with those of an earlier one, and adds it to `members`. Its
 * Ingress and routes are not compared, because they depend on the operator's configuration. */
static void member_paths_check(struct api_checker *k, struct vec *members)
{
	if (k->member_paths.base.n == 0)
		return;
	struct checked_member *own = arena_alloc(k->r.a, sizeof(*own));

	*own = (struct checked_member){ { KIND_SHARED_GATEWAY, k->in.ns, k->in.api.shared_gateway },
		k->in.name, k->member_paths };
	vec_foreach (const struct checked_member *, other, members) {
		if (!ref_eq(other->gateway, own->gateway))
			continue;
		const char *conflict =
			member_paths_conflict(k->r.a, &own->paths, &other->paths, other->name);

		if (conflict)
			reader_refuse(&k->r, "InvalidObject", field_place(k, "spec.sharedGateway"),
				"%s", conflict);
	}
	vec_add(k->r.a, members, own);
}

static void api_check(struct manifest_set *set, const struct manifest *m, struct vec *members,
	struct toolkit_diagnostics *ret)
{
	struct api_checker k = { .r = { .a = set->a, .diagnostics = ret, .document = m->file },
		.place = manifest_place(set->a, m),
		.notes = set->notes,
		.is_complete = set->is_complete };
	const bool has_image = !str_empty(json_str(json_path(m->object, "spec", "image", NULL)));
	const struct cluster *c = api_resolve(set->a, set, m, &k.in, ret);
	const bool is_valid = k.in.scanned && documents_check(&k, c, has_image) == 0 &&
			      inputs_are_valid(&k.in) && consumer_plans_check_edit(&k.in);
	struct build build = { 0 };

	/* Compile the API to find further errors. The warnings of this step are dropped, because
	 * they depend on objects that may exist only in the real cluster. */
	if (is_valid && set->notes && !has_image)
		build_compile(&k.in, false, &build);
	reader_add_all(&k.r, &build.diagnostics, false);
	findings_check(&k);
	name_check(&k, c);
	member_paths_check(&k, members);
	drain_check(&k);
	if (k.is_complete)
		references_check_api(&k.r, k.place, c, &k.in);
	if (k.in.api.from_service && k.in.n_documents == 0)
		note_add(&k,
			"its settings are not checked; save the service's document beside the manifest");
	/* If compiling failed, its errors were added above, and the problems are left out. */
	vec_foreach (const struct problem *, p, &k.in.problems)
		if (build.diagnostics.errors == 0)
			problem_report(&k, p);
}

static void shared_gateway_check(
	struct manifest_set *set, const struct manifest *m, struct toolkit_diagnostics *ret)
{
	struct api_checker k = { .r = { .a = set->a, .diagnostics = ret, .document = m->file },
		.place = manifest_place(set->a, m),
		.notes = set->notes };
	const struct cluster *c = cluster_for(set, ref_of(m->object).ns);

	cluster_read_api(c, cluster_ref(m->object), &k.in);
	findings_check(&k);
	name_check(&k, c);
	vec_foreach (const struct problem *, p, &k.in.problems)
		problem_report(&k, p);
}

static void security_check(
	struct manifest_set *set, const struct manifest *m, struct toolkit_diagnostics *ret)
{
	struct reader r = { .a = set->a, .diagnostics = ret, .document = m->file };

	references_check_security(&r, cluster_for(set, ref_of(m->object).ns), m);
}

size_t apis_check(struct arena *a, const struct vec *manifests, enum object_check objects,
	struct toolkit_diagnostics *ret)
{
	struct manifest_set set = { a, manifests,
		.notes = objects == OBJECTS_IGNORED ? NULL : json_object(a),
		.is_complete = objects == OBJECTS_COMPLETE };
	struct vec members = { 0 };
	size_t n = 0;

	vec_foreach (const struct manifest *, m, manifests)
		if (manifest_is_api(m)) {
			api_check(&set, m, &members, ret);
			n++;
		} else if (ref_of(m->object).kind == KIND_SHARED_GATEWAY &&
			   ref_of(m->object).name) {
			shared_gateway_check(&set, m, ret);
		} else if (ref_of(m->object).kind == KIND_SECURITY && set.is_complete) {
			security_check(&set, m, ret);
		}
	json_foreach (note, set.notes)
		vec_add(a, &ret->notes, arena_printf(a, "note: %s", json_key(note)));
	return n;
}

void loose_documents_check_references(struct arena *a, const struct vec *manifests,
	const struct toolkit_scan *scan, struct toolkit_diagnostics *ret)
{
	struct manifest_set set = { .a = a, .manifests = manifests };
	struct reader r = { .a = a,
		.diagnostics = ret,
		.document =
			scan->n_documents == 1 ? scan->documents[0].document : "the documents" };
	const char *ns = NULL;

	vec_foreach (const struct manifest *, m, manifests)
		ns = ns ? ns : ref_of(m->object).ns;
	references_check_documents(
		&r, cluster_for(&set, ns), ns ? ns : CLUSTER_DEFAULT_NAMESPACE, scan);
}
