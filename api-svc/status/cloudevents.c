#include "api-svc/status/cloudevents.h"

#include "api-svc/expose/httproute.h"
#include "api-svc/expose/routes.h"
#include "api-svc/expose/service_port.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/rollout/member.h"
#include "api-svc/stage/own_settings.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/acme.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* Limited, like MAX_PATH, so that `urls` and `clusterUrls` fit into one event. */
	MAX_URLS = 50,
	MAX_PATH = 256,
	MAX_NAMES_BYTES = 1000,
	HTTPS_PORT = 443,
};

static bool condition_is_true(const struct plan *p, const char *type)
{
	const struct condition *c = plan_condition_get(p, type);

	return c && str_eq(c->status, "True");
}

static bool condition_was_true(const struct plan *p, const char *type)
{
	return str_eq(json_get_str(status_condition(p->world->root, type), "status"), "True");
}

/* ---- addresses ---- */

static bool path_is_http_only(const struct contract *contract, const char *path)
{
	for (size_t i = 0; contract && i < contract->n_apis; i++)
		if (str_eq(contract->apis[i].base_path, path))
			return contract->apis[i].transport.only == TRANSPORT_HTTP;
	return false;
}

static const char *service_origin(
	const struct inputs *in, const char *host, bool http, int64_t https_port)
{
	const bool ipv6 = strchr(host, ':') != NULL;
	const int64_t port = http ? in->conf.http_port : https_port;

	return arena_printf(in->arena, "%s://%s%s%s%s", http ? "http" : "https", ipv6 ? "[" : "",
		host, ipv6 ? "]" : "",
		port == HTTPS_PORT ? "" : arena_printf(in->arena, ":%lld", (long long)port));
}

/* Returns the origin of the API's route, or NULL if callers reach the Service directly. */
static const char *route_origin(const struct inputs *in)
{
	struct vec routes = { 0 };
	const struct route *r;
	bool tls = in->conf.istio.tls; /* for a VirtualService; other kinds replace it below */

	if (routes_are_wanted(in))
		routes_wanted(in, &routes);
	if (routes.n == 0)
		return NULL;
	r = routes.at[0];
	if (r->kind == KIND_HTTP_ROUTE)
		return httproute_origin(in, r);
	if (r->kind == KIND_INGRESS)
		tls = json_path(r->body, "spec", "tls", NULL) != NULL;
	else if (r->kind == KIND_ROUTE)
		tls = in->conf.route.termination != NULL;
	else if (tls && in->conf.istio.tls_port != HTTPS_PORT)
		return arena_printf(
			in->arena, "https://%s:%lld", r->host, (long long)in->conf.istio.tls_port);
	return arena_printf(in->arena, "%s://%s", tls ? "https" : "http", r->host);
}

/* Returns a URL for each document's base path. The URLs begin with the origin `route` or, if that
 * is NULL, with `host` and the port of the gateway's Service. */
static struct json *list_urls(const struct inputs *in, const struct contract *contract,
	const char *host, const char *route)
{
	struct json *urls = json_array(in->arena);

	for (size_t i = 0; in->scanned && i < in->scan.n_documents && i < MAX_URLS; i++) {
		const char *path = in->scan.documents[i].base_path;

		if (path && strlen(route_url_path(in->arena, path)) <= MAX_PATH)
			json_add_str(in->arena, urls,
				arena_printf(in->arena, "%s%s",
					route ? route
					      : service_origin(in, host,
							path_is_http_only(contract, path),
							service_port_in_use(in)),
					route_url_path(in->arena, path)));
	}
	return urls;
}

/* Returns the name that replaces the load balancer's address in URLs, because that address
 * matches neither the gateway's certificate nor a member's hosts. Returns NULL if there is none. */
static const char *certificate_host(const struct plan *p, const struct inputs *in)
{
	const char *gateway = json_get_str(p->status, STATUS_SHARED_GATEWAY);
	const char *host =
		gateway ? member_url_host(p, in, gateway)
			: acme_or_certificate_host(in, json_get_str(p->status, "endpoint"));

	return host && condition_is_true(p, COND_EXPOSED) && !route_origin(in) ? host : NULL;
}

static void add_addresses(struct json *data, const struct plan *p, const struct inputs *in,
	const struct contract *contract)
{
	struct arena *a = p->arena;
	const char *cluster_host = arena_printf(a, "%s.%s.svc", in->name, in->ns);
	const char *endpoint = json_get_str(p->status, "endpoint");
	const char *host = json_get_str(p->status, "certificateHost");
	const bool current = condition_is_true(p, COND_BUILT);
	const bool exposed = endpoint && condition_is_true(p, COND_EXPOSED);
	/* status.endpoint may list several addresses, of which the first is used. */
	const char *address =
		exposed ? arena_dupn(a, endpoint, strcspn(endpoint, ",")) : cluster_host;

	json_set_str(a, data, "address", address);
	json_set_bool(a, data, "exposed", exposed);
	json_set_bool(a, data, "current", current);
	json_set(a, data, "urls", json_array(a));
	json_set(a, data, "clusterUrls", json_array(a));
	if (!current) /* the running image may have other base paths than the documents */
		return;
	json_set(a, data, "urls",
		list_urls(in, contract, host ? host : address, exposed ? route_origin(in) : NULL));
	json_set(a, data, "clusterUrls", list_urls(in, contract, cluster_host, NULL));
}

/* Returns a member's former URLs with the present address and port of its SharedGateway. */
static struct json *member_urls_update(const struct plan *p, const struct inputs *in,
	const char *gateway, const struct json *former)
{
	struct arena *a = p->arena;
	const char *endpoint = json_get_str(p->status, "endpoint");
	const char *name = json_get_str(p->status, "certificateHost");
	const char *host = name ? name : arena_dupn(a, endpoint, strcspn(endpoint, ","));
	const char *http_port = arena_printf(a, ":%lld", (long long)in->conf.http_port);
	/* Without a load balancer, callers use the member's Service, which may be outdated too. */
	const bool is_outdated =
		str_eq(plan_condition_get(p, COND_EXPOSED)->reason, REASON_CLUSTER_INTERNAL) &&
		!plan_apply_find(p, KIND_SERVICE, in->name);
	const int64_t port = is_outdated ? service_port_live(in) : service_port_of(in, gateway);
	struct json *urls = json_array(a);

	json_foreach (url, former) {
		const char *authority = json_str(url) ? strstr(json_str(url), "://") : NULL;

		if (!authority)
			continue;
		authority += strlen("://");
		const size_t n = strcspn(authority, "/");
		const bool is_http = str_ends(arena_dupn(a, authority, n), http_port);

		json_add_str(a, urls,
			arena_printf(
				a, "%s%s", service_origin(in, host, is_http, port), authority + n));
	}
	return urls;
}

/* Sets status.urls. The former URLs are kept until an edit is rolled out, but a SharedGateway's
 * Service can change in the meantime. */
static void set_status_urls(
	struct plan *p, const struct inputs *in, const struct contract *contract)
{
	const struct json *urls = json_path(p->world->root, "status", "urls", NULL);
	const char *gateway = json_get_str(p->status, STATUS_SHARED_GATEWAY);

	if (!condition_is_true(p, COND_EXPOSED))
		return;
	if (condition_is_true(p, COND_BUILT) && condition_is_true(p, COND_PROGRAMMED)) {
		struct json *data = json_object(p->arena);

		add_addresses(data, p, in, contract);
		urls = json_get(data, "urls");
	} else if (gateway && !routes_are_wanted(in)) {
		urls = member_urls_update(p, in, gateway, urls);
	}
	if (json_len(urls) > 0)
		json_set(p->arena, p->status, "urls", json_dup(p->arena, urls));
}

/* Returns an address that serves: the first of status.urls, or else the first inside the cluster.
 * Returns NULL until a gateway has served the API. */
static const char *serving_url(
	const struct plan *p, const struct inputs *in, const struct contract *contract)
{
	const char *host = arena_printf(p->arena, "%s.%s.svc", in->name, in->ns);
	const char *former = json_str(json_path(p->world->root, "status", "url", NULL));
	const struct json *urls = json_get(p->status, "urls");

	if (!urls && !json_get(p->status, "revision"))
		return NULL;
	if (!urls && condition_is_true(p, COND_BUILT))
		urls = list_urls(in, contract, host, NULL);
	if (urls)
		return json_str(json_first(urls));
	/* The running image may have other base paths than the documents. */
	return former && strstr(former, host)
		       ? former
		       : service_origin(in, host, false, service_port_in_use(in));
}

/* ---- events ---- */

static struct json *condition_data(
	const struct plan *p, const struct condition *c, const struct json *image)
{
	return json_prune(json_format(p->arena, "{'reason':%s,'message':%s,'image':%s,'digest':%s}",
		c->reason, c->message, json_get_str(image, "ref"), json_get_str(image, "digest")));
}

static bool address_has_changed(const struct plan *p)
{
	const struct json *before = json_get(p->world->root, "status");

	return plan_changed(p, COND_EXPOSED) ||
	       !str_eq(json_get_str(p->status, "endpoint"), json_get_str(before, "endpoint")) ||
	       !str_eq(json_get_str(p->status, "certificateHost"),
		       json_get_str(before, "certificateHost"));
}

static bool revision_has_changed(const struct plan *p)
{
	const char *before = json_get_str(json_get(p->world->root, "status"), "revision");

	return before && !str_eq(json_get_str(p->status, "revision"), before);
}

/* Returns the type of the rollout's event, or NULL if nothing has changed. */
static const char *rollout_event(
	const struct plan *p, const struct condition *programmed, bool is_edited)
{
	const bool ready = str_eq(programmed->status, "True");

	/* An edit was undone before its rollout: the gateway that runs is current again. */
	if (ready && condition_is_true(p, COND_BUILT) && !condition_was_true(p, COND_BUILT))
		return "deploy.ready";
	if (!is_edited && !plan_changed(p, COND_PROGRAMMED) && !revision_has_changed(p)) {
		if (ready && condition_is_true(p, COND_EXPOSED) && address_has_changed(p))
			return "deploy.exposed";
		return NULL;
	}
	if (str_eq(programmed->reason, REASON_NOT_STARTED))
		return NULL;
	if (ready)
		return "deploy.ready";
	return str_eq(programmed->status, "Unknown") ? "deploy.progressing" : "deploy.degraded";
}

/* Returns whether the condition Accepted has changed. A different error counts as a new
 * rejection. */
static bool acceptance_has_changed(const struct plan *p, const struct condition *accepted)
{
	const char *before =
		json_get_str(status_condition(p->world->root, COND_ACCEPTED), "message");

	if (str_eq(accepted->status, "Unknown"))
		return false;
	return plan_changed(p, COND_ACCEPTED) ||
	       (str_eq(accepted->status, "False") &&
		       !str_eq(before, utf8_repair(p->arena, accepted->message)));
}

/* Returns the names of the settings that this plan begins to roll out. A rollout that has to wait
 * compares the same stages again, and does not report them twice. */
static struct vec edited_settings(const struct plan *p, const struct inputs *in, const char *stage)
{
	const struct json *before = status_condition(p->world->root, COND_PROGRAMMED);

	if (!plan_changed(p, COND_PROGRAMMED) &&
		json_get_int(before, "observedGeneration", 0) == meta_generation(p->world->root))
		return (struct vec){ 0 };
	return own_settings_changed(p->arena, stage_of_deployment(in), stage);
}

static void edit_event_add(struct plan *p, const struct vec *edited)
{
	struct str names;

	str_init(&names, p->arena, MAX_NAMES_BYTES);
	vec_foreach (const char *, name, edited)
		str_addf(&names, "%sspec.%s", names.len > 0 ? ", " : "", name);
	plan_event(p, "Normal", REASON_SETTINGS_EDITED, "the edit changes %s", names.ptr);
}

void cloudevents_publish(
	struct plan *p, const struct inputs *in, const struct contract *contract, const char *stage)
{
	const struct condition *accepted = plan_condition_get(p, COND_ACCEPTED);
	const struct condition *programmed = plan_condition_get(p, COND_PROGRAMMED);
	const struct vec edited = edited_settings(p, in, stage);
	const char *event_type = rollout_event(p, programmed, edited.n > 0);
	struct json *data;

	json_set_str(p->arena, p->status, "certificateHost", certificate_host(p, in));
	set_status_urls(p, in, contract);
	json_set_str(p->arena, p->status, "url", serving_url(p, in, contract));
	if (acceptance_has_changed(p, accepted))
		plan_cloud_event(p,
			condition_is_true(p, COND_ACCEPTED) ? "api.accepted" : "api.rejected",
			condition_data(p, accepted, NULL));
	if (edited.n > 0)
		edit_event_add(p, &edited);
	if (!event_type)
		return;
	data = condition_data(p, programmed, json_get(p->status, "image"));
	if (condition_is_true(p, COND_PROGRAMMED))
		add_addresses(data, p, in, contract);
	if (edited.n > 0)
		json_set(p->arena, data, "changed", json_of_texts(p->arena, &edited));
	plan_cloud_event(p, event_type, data);
}
