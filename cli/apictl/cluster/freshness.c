#include "cli/apictl/cluster/freshness.h"

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/api/limit/policies.h"
#include "lib/api/security.h"
#include "lib/api/targetendpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* The state of one freshness_check. The functions that read objects return false only if a read
 * fails. An outdated status is not an error, and is recorded in `result`. */
struct check {
	struct cli *cli;
	struct freshness *result;
	struct err *err;
};

/* Records that the operator has not yet seen the last change of this object. Only the first such
 * object is kept. */
static void check_note_unseen(struct check *c, struct ref ref)
{
	if (c->result->unseen.kind == KIND_NONE)
		c->result->unseen = ref;
}

/* Decides after a failed read whether the check can continue without the object. That is allowed if
 * RBAC denied the read, except for ConfigMaps in the API's namespace, which hold the documents. */
static bool check_may_skip(struct check *c, struct ref ref)
{
	const bool is_local = str_eq(ref.ns, c->cli->ns);

	if (c->err->code != ERR_DENIED || (is_local && ref.kind == KIND_CONFIG_MAP))
		return false;
	/* Report the denial only for objects in the API's own namespace. */
	c->result->denied[ref.kind] |= is_local;
	return true;
}

static bool check_get(struct check *c, struct object *o)
{
	return c->cli->kube.get(c->cli->kube.self, c->cli->arena, o, 1, c->err);
}

/* Notes the object as unseen if its status was written for an older generation or for other
 * labels. */
static void check_observed(struct check *c, const struct json *object)
{
	const struct json *status = json_get(object, "status");
	const char *labels = json_get_str(status, STATUS_OBSERVED_LABELS);

	if (json_get_int(status, "observedGeneration", 0) < meta_generation(object) ||
		(labels && !str_eq(labels, labels_version(c->cli->arena, object))))
		check_note_unseen(c, ref_of(object));
}

/* Reports whether a Service or route is gone or has lost its address. Versions are not compared,
 * because other controllers also write to these objects. */
static bool child_is_lost(struct arena *a, const struct object *live, const struct json *child)
{
	/* A missing route is not lost if the cluster does not have its kind at all. */
	if (!live->json)
		return !live->no_kind;
	return !str_empty(json_get_str(child, "state")) &&
	       str_empty(child_state(a, live->ref.kind, live->json));
}

/* Compares both version and state, because a recreated Deployment has the same version but no pods
 * yet. */
static bool deployment_is_as_recorded(
	struct arena *a, const struct json *live, const struct json *child)
{
	return str_eq(child_version(a, KIND_DEPLOYMENT, live), json_get_str(child, "version")) &&
	       str_eq(child_state(a, KIND_DEPLOYMENT, live), json_get_str(child, "state"));
}

static int64_t owner_min_replicas(struct arena *a, const struct json *owner)
{
	struct target_endpoint te;
	struct findings ignored;

	if (ref_of(owner).kind != KIND_TARGET_ENDPOINT)
		return json_get_int(json_get(owner, "status"), "replicas", 0);
	findings_init(&ignored, a);
	target_endpoint_decode(a, owner, &te, &ignored);
	return te.min_replicas;
}

/* Reports a Deployment with fewer available pods than its owner's minimum. The owner's status
 * cannot be used for this, because it does not show the loss of some pods at once. */
static void check_replicas(struct check *c, const struct json *owner, const struct json *live)
{
	struct arena *a = c->cli->arena;
	const long long available = json_get_int(json_get(live, "status"), "availableReplicas", 0);
	const long long minimum = owner_min_replicas(a, owner);

	if (live && available < minimum)
		c->result->too_few_replicas = arena_printf(a,
			"%s has %lld of at least %lld pods available; see kubectl describe pod",
			ref_text(a, ref_of(live)), available, minimum);
}

/* Compares a child, such as the gateway's Deployment, with its entry in the owner's
 * status.children. This finds the effects of kubectl rollout restart, scale and delete, which leave
 * the owner unchanged. */
static bool check_child(struct check *c, const struct json *owner, const struct json *child)
{
	struct arena *a = c->cli->arena;
	const enum kind kind = kind_by_name(json_get_str(child, "kind"));
	const bool is_route = kind == KIND_INGRESS || kind == KIND_ROUTE ||
			      kind == KIND_VIRTUAL_SERVICE || kind == KIND_HTTP_ROUTE;
	struct object o = { .ref = { kind, ref_of(owner).ns, json_get_str(child, "name") } };

	if (kind != KIND_DEPLOYMENT && kind != KIND_SERVICE && !is_route)
		return true;
	/* A route that the user may not read is skipped without a warning. */
	if (!check_get(c, &o))
		return is_route ? c->err->code == ERR_DENIED : check_may_skip(c, o.ref);
	if (kind == KIND_DEPLOYMENT) {
		if (!deployment_is_as_recorded(a, o.json, child))
			check_note_unseen(c, o.ref);
		check_replicas(c, owner, o.json);
	} else if (child_is_lost(a, &o, child)) {
		check_note_unseen(c, o.ref);
	}
	return true;
}

static bool check_children(struct check *c, const struct json *owner)
{
	json_foreach (child, json_path(owner, "status", "children", NULL))
		if (!check_child(c, owner, child))
			return false;
	return true;
}

/* Checks the existing Service that a TargetEndpoint without an image refers to. */
static bool check_service(struct check *c, const struct json *object)
{
	struct object o = { .ref = { KIND_SERVICE, ref_of(object).ns, ref_of(object).name } };
	struct target_endpoint te;
	struct findings f;

	findings_init(&f, c->cli->arena);
	target_endpoint_decode(c->cli->arena, object, &te, &f);
	/* Skip a TargetEndpoint that is invalid, that runs its own containers, or whose status
	 * already has a condition about the Service. */
	if (findings_fatal(&f) || target_endpoint_has_workload(&te) || te.mode == MODE_SIDECAR ||
		status_condition(object, COND_BACKENDS_READY))
		return true;
	if (!check_get(c, &o))
		return check_may_skip(c, o.ref);
	if (!target_endpoint_fits_service(&te, o.json))
		check_note_unseen(c, o.ref);
	return true;
}

static struct ref dependency_ref(const struct json *dependency)
{
	return (struct ref){ kind_by_name(json_get_str(dependency, "kind")),
		json_get_str(dependency, "namespace"), json_get_str(dependency, "name") };
}

/* Selects the dependencies that users edit. The Service API_REPLICAS belongs to the operator.
 * Services in other namespaces are skipped, because a pipeline may lack permission to read them. */
static bool dependency_is_checked(const struct check *c, struct ref ref)
{
	if (ref.kind == KIND_SERVICE)
		return str_eq(ref.ns, c->cli->ns) && !str_eq(ref.name, API_REPLICAS);
	return ref.kind == KIND_CONFIG_MAP || ref.kind == KIND_SECRET ||
	       (ref.kind != KIND_API && kind_is_ours(ref.kind));
}

/* Compares a dependency's resourceVersion with the recorded one. Sets *ret to the object, or to
 * NULL if it is missing, skipped, or not of a kind that users edit. */
static bool check_version(struct check *c, const struct json *dependency, const struct json **ret)
{
	const char *recorded = json_get_str(dependency, "resourceVersion");
	struct object o = { .ref = dependency_ref(dependency) };

	*ret = NULL;
	if (!dependency_is_checked(c, o.ref))
		return true;
	if (!check_get(c, &o))
		return check_may_skip(c, o.ref);
	/* The object was created, changed or deleted since the operator read it. */
	if (o.json ? !str_eq(meta_version(o.json), recorded) : !str_empty(recorded))
		check_note_unseen(c, o.ref);
	*ret = o.json;
	return true;
}

static bool check_rate_limitings(struct check *c)
{
	const struct kube_query query = { .kind = KIND_RATE_LIMITING, .ns = c->cli->ns };
	struct vec all = { 0 };

	if (!c->cli->kube.list(c->cli->kube.self, c->cli->arena, &query, &all, c->err))
		return check_may_skip(c, (struct ref){ query.kind, query.ns, ALL_NAMES });
	vec_foreach (const struct object *, o, &all) {
		check_observed(c, o->json);
		/* Limits on callers apply to every API in the namespace, so they count as inputs.
		 * Every type but "advance" is taken as such a limit, even a misspelt one, and so is
		 * the limit for unauthenticated calls. */
		if (!str_eq_nocase(json_str(json_path(o->json, "spec", "type", NULL)), "advance") ||
			str_eq_nocase(o->ref.name, POLICY_UNAUTHENTICATED))
			vec_add(c->cli->arena, &c->result->inputs,
				json_dup(c->cli->arena, o->json));
	}
	return true;
}

/* Compares the combined version of a list of objects with the version recorded in the
 * dependency. */
static void check_collection(struct check *c, const struct json *dependency, const struct vec *all)
{
	const char *version = meta_version(collection_json(c->cli->arena, all));

	if (!str_eq(version ? version : "", json_get_str(dependency, "resourceVersion")))
		check_note_unseen(c, dependency_ref(dependency));
}

static bool check_api_policies(struct check *c, const struct json *dependency)
{
	struct vec all = { 0 };
	bool is_known;

	if (!api_policies_list(c->cli, &all, &is_known, c->err))
		return false;
	if (is_known)
		check_collection(c, dependency, &all);
	return true;
}

static bool check_endpoints(struct check *c, const struct json *dependency)
{
	const struct ref ref = dependency_ref(dependency);
	const struct kube_query query = { .kind = ref.kind,
		.ns = ref.ns,
		.labels = arena_printf(c->cli->arena, LABEL_SERVICE_NAME "=%s", ref.name) };
	struct vec all = { 0 };

	if (!c->cli->kube.list(c->cli->kube.self, c->cli->arena, &query, &all, c->err))
		return check_may_skip(c, ref);
	check_collection(c, dependency, &all);
	return true;
}

/* Checks a Security and its own dependencies. `secret` is the API's dependency on the Secret that
 * security-svc generates. The Security's status records that Secret's version, so no permission to
 * read Secrets is needed. */
static bool check_security(struct check *c, const struct json *security, const struct json *secret)
{
	const struct json *status = json_get(security, "status");
	const struct json *ignored;

	check_observed(c, security);
	json_foreach (child, json_get(status, "children"))
		if (str_eq(json_get_str(child, "kind"), "Secret") &&
			str_eq(json_get_str(child, "name"), json_get_str(secret, "name")) &&
			!str_eq(json_get_str(child, "version"),
				json_get_str(secret, "resourceVersion")))
			check_note_unseen(c, ref_of(security));
	json_foreach (dependency, json_get(status, "dependencies"))
		if (!check_version(c, dependency, &ignored))
			return false;
	vec_add(c->cli->arena, &c->result->inputs, json_dup(c->cli->arena, security));
	return true;
}

static bool is_owned_by_security(const struct json *object)
{
	json_foreach (owner, json_path(object, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(owner, "kind"), "Security"))
			return true;
	return false;
}

/* Checks one entry of status.dependencies.
 *
 * A Security or RateLimiting is read before the Secret or ConfigMap that is generated from it. The
 * operator writes the generated object first and the status last, so an up-to-date status proves
 * that the second read is up to date too.
 */
static bool check_dependency(struct check *c, const struct json *dependency)
{
	struct arena *a = c->cli->arena;
	const struct ref ref = dependency_ref(dependency);
	const char *suffix = security_policy_name(a, "");
	struct object source = { .ref = { KIND_SECURITY, ref.ns, NULL } };
	const struct json *live = NULL;
	bool source_is_missing = false;

	if (ref.kind == KIND_ENDPOINT_SLICE)
		return check_endpoints(c, dependency);
	if (ref.kind == KIND_API_POLICY)
		return check_api_policies(c, dependency);
	if (ref.kind == KIND_CONFIG_MAP && str_eq(ref.name, CALLER_POLICIES_CONFIG_MAP) &&
		!check_rate_limitings(c))
		return false;
	/* The Secret "<name>-security" is generated from the Security <name>. */
	if (ref.kind == KIND_SECRET && str_ends(ref.name, suffix)) {
		source.ref.name = arena_dupn(a, ref.name, strlen(ref.name) - strlen(suffix));
		if (check_get(c, &source))
			source_is_missing = !source.json;
		else if (!check_may_skip(c, source.ref))
			return false;
	}
	if ((source.json && !check_security(c, source.json, dependency)) ||
		!check_version(c, dependency, &live))
		return false;
	/* The Security is deleted, but its generated Secret still exists. */
	if (source_is_missing && is_owned_by_security(live))
		check_note_unseen(c, source.ref);
	if (live && (ref.kind == KIND_TARGET_ENDPOINT || ref.kind == KIND_RATE_LIMITING)) {
		check_observed(c, live);
		vec_add(a, &c->result->inputs, json_dup(a, live));
	}
	/* For a TargetEndpoint, also check its children and its Service. */
	if (live && ref.kind == KIND_TARGET_ENDPOINT)
		return check_children(c, live) && check_service(c, live);
	return true;
}

bool freshness_check(
	struct cli *cli, const struct json *api, struct freshness *ret, struct err *err)
{
	struct check c = { cli, ret, err };

	*ret = (struct freshness){ .unseen.kind = KIND_NONE };
	check_observed(&c, api);
	json_foreach (dependency, json_path(api, "status", "dependencies", NULL))
		if (!check_dependency(&c, dependency))
			return false;
	return check_children(&c, api);
}
