#include "api-svc/portal/portal.h"

#include <string.h>
#include <sys/param.h>

#include "api-svc/expose/member_routes.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/portal/entry.h"
#include "api-svc/portal/plans.h"
#include "api-svc/portal/scopes.h"
#include "api-svc/portal/status.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/chain.h"

enum {
	CRD_POLL_MS = 10 * 60 * 1000, /* how often to check whether the CRD has been installed */
};

static const struct json *portal_config(const struct inputs *in)
{
	return world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
}

static const char *portal_api_name(const struct inputs *in, size_t i)
{
	return names_portal_api(in->arena, in->name, i);
}

/* ---- what is listed ---- */

void portal_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
	portal_status_need(in, n);
	json_foreach (c, json_path(in->world->root, "status", "children", NULL))
		if (kind_by_name(json_get_str(c, "kind")) == KIND_PORTAL_API)
			need_kept_child(n, KIND_PORTAL_API, in->ns, json_get_str(c, "name"));
	for (size_t i = 0; portal_config(in) && i < api_document_count(&in->api); i++)
		need_kept_child(n, KIND_PORTAL_API, in->ns, portal_api_name(in, i));
}

/* Copies the fields of spec.portal, which apply even if the documents are invalid or not built. */
static void portal_fields_set(struct arena *a, struct json *spec, const struct api_portal *from)
{
	json_set_str(a, spec, "state", from->state);
	json_set_str(a, spec, "visibility", from->visibility);
	json_set(a, spec, "roles",
		str_eq(from->visibility, "roles") ? json_of_texts(a, &from->roles) : NULL);
	json_set_bool(a, spec, "approval", from->approval);
	json_set_str(a, spec, "successor", from->successor);
	json_set_str(a, spec, "sunset", from->sunset);
	json_set_str(a, spec, "category", from->category);
}

bool portal_lists_unoffered(const struct inputs *in)
{
	const struct json *spec = json_get(in->world->root, "spec");

	return portal_config(in) && !json_get(spec, "portal") && !json_get(spec, "security");
}

/* Returns the fields of a PortalAPI's spec that control access, by the portal's names for them. */
static struct json *access_settings(struct arena *a, const struct json *spec)
{
	return json_format(a, "{'state':%j,'audience':[%j,%j],'approval':%b}",
		json_get(spec, "state"), json_get(spec, "visibility"), json_get(spec, "roles"),
		json_get_bool(spec, "approval", false));
}

/* Records when each of those settings was last edited. An edit ends a publisher's loosening, even
 * if it is undone before the portal has seen it. */
static void set_edited(struct json *spec, const struct inputs *in)
{
	struct arena *a = in->arena;
	const struct json *live = json_get(
		world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, 0)), "spec");
	const struct json *before = access_settings(a, live ? live : spec);

	json_set(a, spec, "edited", json_dup(a, json_get(live, "edited")));
	json_foreach (setting, access_settings(a, spec)) {
		const char *name = json_key(setting);
		const int64_t last_s = json_get_int(json_get(live, "edited"), name, 0);

		if (!json_equal(setting, json_get(before, name)))
			json_set_int(a, json_sub(a, spec, "edited"), name,
				MAX(in->world->now_s, last_s + 1));
	}
}

/* Records when the API was deprecated, and keeps that time until it is published again. */
static void set_deprecated(struct json *spec, const struct inputs *in, size_t i)
{
	const struct json *live =
		world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, i));
	const char *state = in->api.portal.state;

	if (str_eq(state, "DEPRECATED") || str_eq(state, "RETIRED"))
		json_set_int(in->arena, spec, "deprecated",
			json_get_int(json_get(live, "spec"), "deprecated", in->world->now_s));
	else
		json_remove(spec, "deprecated");
}

/* Warns that the document is too large, unless the API was already listed without it. */
static void warn_document_too_large(
	struct plan *p, const struct inputs *in, size_t i, const struct json *live)
{
	if (!live || json_path(live, "spec", "document", NULL))
		plan_event(p, "Warning", REASON_DOCUMENT_TOO_LARGE,
			"the portal lists the API of ConfigMap \"%s\" without its document, which has more "
			"than 700 kB in gzip: split it into several documents",
			in->definitions[i].config_map);
}

/* Returns the PortalAPIs' spec.documentSet, or NULL for an only document. They are written one by
 * one, and the portal must see all documents at once to tell which is which. */
static struct json *document_set(const struct inputs *in)
{
	struct json *names = json_array(in->arena);

	if (in->api.definitions.n < 2)
		return NULL;
	for (size_t i = 0; i < in->api.definitions.n; i++) {
		const struct toolkit_scanned *d = &in->scan.documents[i];

		json_add(names, json_format(in->arena, "[%s,%s,%s]", d->base_path, d->title,
					d->published_version));
	}
	return json_format(in->arena, "{'count':%d,'hash':%s}", (int)in->api.definitions.n,
		arena_printf(in->arena, "%.16s", json_sha256(in->arena, names)));
}

static bool other_documents_are_listed(const struct inputs *in)
{
	const struct json *first =
		world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, 0));

	return first && !str_eq(json_str(json_path(first, "spec", "documentSet", "hash", NULL)),
				json_get_str(document_set(in), "hash"));
}

/* Returns whether the present documents replace the listed ones. A member's base paths must be
 * admitted first, or the portal could send its callers to another member. */
static bool is_released(const struct inputs *in, const struct portal_stage *stage)
{
	return stage->is_built && member_routes_are_admitted(in);
}

/* Returns the PortalAPI's spec for document i, or NULL if it is not to be listed yet. */
static struct json *desired_spec(
	struct plan *p, const struct inputs *in, const struct portal_stage *stage, size_t i)
{
	const struct json *live =
		world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, i));
	struct json *spec;

	/* Keep the existing entries while the API is invalid or its edit is not released. */
	if (!stage->is_valid ||
		(!is_released(in, stage) && (live || other_documents_are_listed(in)))) {
		spec = json_dup(p->arena, json_get(live, "spec"));
		if (spec)
			plans_list(in, NULL, false, spec);
		return spec;
	}
	spec = entry_spec(in, i, stage->contract);
	plans_list(in, stage->contract, true, spec);
	json_set_str(p->arena, spec, "digest", stage->digest);
	json_set(p->arena, spec, "documentSet", document_set(in));
	if (!json_get(spec, "document"))
		warn_document_too_large(p, in, i, live);
	return spec;
}

/* Counts the documents to list. Removed ones are served until the edit is released, so spec.portal
 * must still reach them. */
static size_t listed_count(const struct inputs *in, const struct portal_stage *stage)
{
	size_t n = api_document_count(&in->api);

	while (!is_released(in, stage) &&
		world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, n)))
		n++;
	return n;
}

static void portal_apis_apply(
	struct plan *p, const struct inputs *in, const struct portal_stage *stage)
{
	const size_t n = listed_count(in, stage);
	struct vec specs = { 0 };

	for (size_t i = 0; i < n; i++) {
		struct json *spec = desired_spec(p, in, stage, i);

		if (!spec)
			continue;
		portal_fields_set(p->arena, spec, &in->api.portal);
		json_set(p->arena, spec, "unoffered",
			portal_lists_unoffered(in) ? json_boolean(p->arena, true) : NULL);
		scopes_restrict(in, spec);
		set_deprecated(spec, in, i);
		set_edited(spec, in);
		plan_apply(p,
			json_format(p->arena,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI',"
				"'metadata':{'name':%s},'spec':%j}",
				portal_api_name(in, i), spec),
			0);
		vec_add(p->arena, &specs, spec);
	}
	portal_status_set(p, in, &specs);
}

/* Reports the PortalAPIs that remain listed while the API's spec is invalid. */
static void listed_report(struct plan *p, const struct inputs *in)
{
	struct vec specs = { 0 };
	const struct json *live;

	while ((live = world_get(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, specs.n))))
		vec_add(p->arena, &specs, json_dup(p->arena, json_get(live, "spec")));
	portal_status_set(p, in, &specs);
}

/* Deletes the PortalAPIs of removed documents, or all of them if the portal is gone. */
static void delete_others(struct plan *p, const struct inputs *in)
{
	size_t n_wanted = portal_config(in) ? api_document_count(&in->api) : 0;

	json_foreach (c, json_path(in->world->root, "status", "children", NULL)) {
		const char *name = json_get_str(c, "name");
		size_t i = 0;

		if (kind_by_name(json_get_str(c, "kind")) != KIND_PORTAL_API ||
			!world_get(in->world, KIND_PORTAL_API, in->ns, name))
			continue;
		while (i < n_wanted && !str_eq(name, portal_api_name(in, i)))
			i++;
		if (i == n_wanted) /* no remaining document has this name */
			plan_delete(p, (struct ref){ KIND_PORTAL_API, in->ns, name }, NULL);
	}
}

void portal_apply(struct plan *p, const struct inputs *in, const struct portal_stage *stage)
{
	const struct object *first =
		world_find(in->world, KIND_PORTAL_API, in->ns, portal_api_name(in, 0));

	if (findings_fatal(&in->findings)) {
		listed_report(p, in);
		return;
	}
	/* The PortalAPI CRD is not installed. */
	if (portal_config(in) && first && first->no_kind) {
		plan_requeue(p, CRD_POLL_MS);
		return;
	}
	if (portal_config(in))
		portal_apis_apply(p, in, stage);
	if (is_released(in, stage) || !portal_config(in))
		delete_others(p, in);
}

/* ---- the gateway's variables ---- */

#define KEYS "PORTAL_KEYS"

static const char *const variables[] = { "PORTAL_LIVE_URL", "PORTAL_CA", "API_NAMESPACE",
	"API_NAME", "PORTAL_ISSUER", KEYS };

static const struct json *live_container(const struct inputs *in)
{
	const char *name = names_gateway_container(in->arena, in->name);

	json_foreach (c, json_path(world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec",
				 "template", "spec", "containers", NULL))
		if (str_eq(json_get_str(c, "name"), name))
			return c;
	return NULL;
}

static const char *live_value(const struct inputs *in, const char *name)
{
	json_foreach (e, json_get(live_container(in), "env"))
		if (str_eq(json_get_str(e, "name"), name))
			return json_get_str(e, "value");
	return NULL;
}

/* Returns whether the pods' keys lack the mark of the key for API keys, although the portal sets
 * it. */
static bool key_mark_is_missing(const char *live, const char *announced)
{
	return strstr(announced, PORTAL_JWK_API_KEYS) && !strstr(live, PORTAL_JWK_API_KEYS);
}

/* Returns the portal's public keys for pods that start while the portal is down. Changing this
 * variable restarts the pods, so the Deployment's value is kept as long as it contains the current
 * signing key. */
static const char *startup_keys(const struct inputs *in, const char *announced)
{
	const struct json *deployment = world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);
	const char *live = object_is_orphan(deployment) ? NULL : live_value(in, KEYS);
	struct err ignored;
	const struct json *set =
		announced ? json_parse(in->arena, announced, strlen(announced), &ignored) : NULL;
	const char *signing_kid = json_get_str(json_at(json_get(set, "keys"), 0), "kid");

	if (!announced || !signing_kid ||
		(live && strstr(live, signing_kid) && !key_mark_is_missing(live, announced)))
		return live;
	return announced;
}

/* Copies the portal's variables from the live Deployment, for use while the portal's ConfigMap is
 * invalid. New pods without these variables would accept revoked tokens. */
static void keep_live_variables(const struct inputs *in, struct pod *pod)
{
	for (size_t i = 0; i < ARRAY_LEN(variables); i++)
		pod_add_variable(pod, variables[i], live_value(in, variables[i]));
}

static bool read_trust(const struct inputs *in, struct portal_trust *ret)
{
	struct err ignored; /* the default Security reports it in ResolvedRefs */

	if (!portal_trust_read(in->arena, portal_config(in), ret, &ignored))
		return false;
	if (!ret->ca)
		return true;
	ret->ca = chain_pem(in->arena, ret->ca, strlen(ret->ca), &ignored);
	return ret->ca != NULL;
}

void portal_fill(const struct inputs *in, struct pod *pod)
{
	struct portal_trust t;

	if (!portal_config(in))
		return;
	if (!read_trust(in, &t)) {
		keep_live_variables(in, pod);
	} else if (t.live_url) {
		const char *keys = startup_keys(in, t.jwks);
		/* These values are in the order of `variables`. */
		const char *const values[] = { t.live_url, t.ca, in->ns, in->name,
			keys ? t.issuer : NULL, keys };

		for (size_t i = 0; i < ARRAY_LEN(variables); i++)
			pod_add_variable(pod, variables[i], values[i]);
	}
}
