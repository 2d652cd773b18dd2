#include "api-svc/inputs/backend_services.h"

#include <ctype.h>

#include "api-svc/inputs/inputs.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define STATUS_HOSTS "backendHosts"

enum {
	MAX_CALLS = 100, /* further backends are not checked */
	MAX_PORTS_SHOWN = 10,
};

struct service_host {
	struct ref ref;
	bool may_be_external; /* "orders.shop" could also be a public domain */
};

/* A host and port that the gateway connects to. */
struct service_call {
	const char *host;
	int64_t port;
	struct service_host service;
};

/* ---- hosts ---- */

/* Parses NAME, NAME.NAMESPACE, NAME.NAMESPACE.svc or NAME.NAMESPACE.svc.cluster.local. Another
 * domain after "svc" may be that of another cluster. */
static bool host_parse(const struct inputs *in, const char *host, struct service_host *ret)
{
	const char *name = arena_dupn(in->arena, host, strcspn(host, "."));
	const char *rest = host + strlen(name);
	const char *ns = in->ns;

	if (*rest) {
		ns = arena_dupn(in->arena, rest + 1, strcspn(rest + 1, "."));
		rest += 1 + strlen(ns);
	}
	*ret = (struct service_host){ .ref = { KIND_SERVICE, ns, name },
		.may_be_external = !*rest && !str_eq(ns, in->ns) };
	return name_is_service(name) && name_is_label(ns) && !str_eq(host, "localhost") &&
	       (!*rest || str_eq(rest, ".svc") || str_eq(rest, ".svc.cluster.local") ||
		       str_eq(rest, ".svc.cluster.local."));
}

/* Returns the TargetEndpoint whose Service this is, or NULL. */
static const struct backend *backend_find(const struct inputs *in, struct ref ref)
{
	vec_foreach (const struct backend *, b, &in->backends)
		if (str_eq(b->ref.ns, ref.ns) && str_eq(b->ref.name, ref.name))
			return b;
	return NULL;
}

/* Under tenant isolation, the Services of other namespaces are not read. */
static bool service_may_be_read(const struct inputs *in, struct ref ref)
{
	return str_eq(ref.ns, in->ns) || !in->conf.tenant_isolation;
}

/* Excludes the Services of TargetEndpoints, which have their own check. */
static bool service_is_checked(const struct inputs *in, struct ref ref)
{
	return !backend_find(in, ref) && service_may_be_read(in, ref);
}

static bool service_is_gateway(const struct inputs *in, struct ref ref)
{
	return str_eq(ref.ns, in->ns) && str_eq(ref.name, in->name);
}

static bool host_is_alias(const struct inputs *in, const char *host)
{
	json_foreach (alias, in->conf.host_aliases)
		json_foreach (name, json_get(alias, "hostnames"))
			if (str_eq(json_str(name), host))
				return true;
	return false;
}

static void call_add(struct inputs *in, const char *url)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct contract_target target;
	struct service_call *call;
	struct err ignored;
	char *host;

	if (in->service_calls.n == MAX_CALLS ||
		!contract_target_parse(scratch, url, &target, &ignored))
		return;
	vec_foreach (const struct service_call *, known, &in->service_calls)
		if (str_eq_nocase(known->host, target.host) && known->port == target.port)
			return;
	host = arena_dup(in->arena, target.host);
	for (char *at = host; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	call = arena_alloc(in->arena, sizeof(*call));
	*call = (struct service_call){ .host = host, .port = target.port };
	if (host_parse(in, host, &call->service) && service_is_checked(in, call->service.ref) &&
		!host_is_alias(in, host))
		vec_add(in->arena, &in->service_calls, call);
}

/* Returns whether the Service is known to have a cluster IP, as that of a TargetEndpoint has. */
static bool service_hides_pods(const struct inputs *in, struct ref ref)
{
	const struct json *spec =
		json_get(world_get(in->world, ref.kind, ref.ns, ref.name), "spec");
	const struct backend *b = backend_find(in, ref);

	if (b && b->has_workload)
		return true;
	return spec && !service_is_gateway(in, ref) &&
	       !str_eq(json_get_str(spec, "clusterIP"), "None") &&
	       !str_eq(json_get_str(spec, "type"), "ExternalName");
}

/* Warns once for each Service. `reported` has their names as keys. */
static void affinity_check(struct inputs *in, const char *url, struct json *reported)
{
	struct contract_target target;
	struct service_host h;
	struct err ignored;

	if (!contract_target_parse(in->arena, url, &target, &ignored) ||
		!host_parse(in, str_lower(in->arena, target.host), &h) ||
		!service_hides_pods(in, h.ref) || json_get(reported, h.ref.name))
		return;
	json_set_bool(in->arena, reported, h.ref.name, true);
	finding_add(&in->findings, FINDING_UNUSED, "spec.sessionAffinity",
		"Service \"%s\" hides its pods behind a cluster IP, so a session stays on that Service, but not on one pod; "
		"if the pods keep sessions, add a headless Service (clusterIP: None), and use its name and the container's port in the backend's URL",
		h.ref.name);
}

void backend_services_collect(struct inputs *in, const struct contract *c)
{
	struct json *reported = json_object(in->arena);

	if (!in->conf.deploy)
		return;
	for (const struct contract_endpoint *e = c->endpoints; e < c->endpoints + c->n_endpoints;
		e++)
		for (size_t i = 0; i < e->n_urls; i++) {
			if (e->key_manager || endpoint_url_is_drained(e, i))
				continue;
			call_add(in, e->urls[i]);
			if (e->affinity)
				affinity_check(in, e->urls[i], reported);
		}
}

/* Returns the backends' hosts without duplicates, or NULL if there are none. */
static struct json *hosts_json(const struct inputs *in)
{
	struct json *seen = json_object(in->arena);
	struct json *hosts = json_array(in->arena);

	vec_foreach (const struct service_call *, call, &in->service_calls)
		json_set_bool(in->arena, seen, call->host, true);
	json_foreach (host, seen)
		json_add_str(in->arena, hosts, json_key(host));
	return json_len(hosts) > 0 ? hosts : NULL;
}

const struct json *backend_services_hosts(const struct inputs *in)
{
	return json_path(in->world->root, "status", STATUS_HOSTS, NULL);
}

void backend_services_record(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	json_set(p->arena, p->status, STATUS_HOSTS, hosts_json(in));
}

/* ---- Services ---- */

/* Returns a list with at most one Service of another namespace, or NULL if it has not been read.
 * Any Service proves that the namespace exists and is readable. */
static const struct world_list *namespace_sample(const struct inputs *in, const char *ns)
{
	return str_eq(ns, in->ns) ? NULL : world_list(in->world, KIND_SERVICE, ns, NULL);
}

static void service_need(const struct inputs *in, struct ref ref, struct needs *n)
{
	const struct object *service = world_find(in->world, ref.kind, ref.ns, ref.name);
	const struct world_list *sample = namespace_sample(in, ref.ns);

	/* The namespace is unreadable. Record no dependency, because the watcher would compare a
	 * version that was never read. */
	if (sample && sample->is_denied)
		return;
	need_optional_input(n, ref);
	/* A Service of another namespace was not found. Request that namespace's sample, which
	 * absence_is_certain needs. */
	if (service && !service->json && !str_eq(ref.ns, in->ns))
		need_query(n, &(struct world_list){ .kind = KIND_SERVICE,
				      .ns = ref.ns,
				      .limit = 1,
				      .is_optional = true });
}

void backend_services_need(const struct inputs *in, struct needs *n)
{
	json_foreach (host, backend_services_hosts(in)) {
		struct service_host h;

		if (json_str(host) && host_parse(in, json_str(host), &h) &&
			service_is_checked(in, h.ref) && !service_is_gateway(in, h.ref))
			service_need(in, h.ref, n);
	}
}

void backend_services_need_host(const struct inputs *in, const char *host, struct needs *n)
{
	struct service_host h;

	if (!host_parse(in, host, &h) || service_is_gateway(in, h.ref))
		return;
	const struct backend *b = backend_find(in, h.ref);

	if (b ? !b->has_workload : service_may_be_read(in, h.ref))
		service_need(in, h.ref, n);
}

bool backend_services_may_be_proxy(const struct inputs *in, const char *host)
{
	struct service_host h;

	if (host_is_alias(in, host))
		return true;
	if (!host_parse(in, host, &h) || service_is_gateway(in, h.ref))
		return false;
	const struct backend *b = backend_find(in, h.ref);
	const struct world_list *sample = namespace_sample(in, h.ref.ns);
	const struct json *service = world_get(in->world, KIND_SERVICE, h.ref.ns, h.ref.name);

	if (b && b->has_workload)
		return b->is_serverless;
	if (!service)
		return (!b && !service_may_be_read(in, h.ref)) || (sample && sample->is_denied);
	return str_eq(json_get_str(json_get(service, "spec"), "type"), "ExternalName") ||
	       meta_label(service, "serving.knative.dev/route");
}

struct vec backend_services_local(const struct inputs *in)
{
	struct vec names = { 0 };

	json_foreach (host, backend_services_hosts(in)) {
		struct service_host h;

		if (json_str(host) && host_parse(in, json_str(host), &h) &&
			str_eq(h.ref.ns, in->ns) && !service_is_gateway(in, h.ref))
			vec_add(in->arena, &names, arena_dup(in->arena, h.ref.name));
	}
	return names;
}

/* Returns whether a Service that was not found is really missing, rather than unreadable or an
 * external host. */
static bool absence_is_certain(const struct inputs *in, const struct service_host *h)
{
	const struct world_list *sample = namespace_sample(in, h->ref.ns);

	if (!sample) /* the API's own namespace needs no sample */
		return true;
	if (sample->is_denied)
		return false;
	return sample->items.n > 0 || !h->may_be_external;
}

static bool port_is_tcp(const struct json *port)
{
	const char *protocol = json_get_str(port, "protocol");

	return !protocol || str_eq(protocol, "TCP");
}

/* Returns whether the port may be open. The name of a headless or ExternalName Service resolves to
 * addresses where any port may be open. */
static bool service_has_port(const struct json *spec, int64_t number)
{
	json_foreach (port, json_get(spec, "ports"))
		if (port_is_tcp(port) && json_get_int(port, "port", 0) == number)
			return true;
	return str_eq(json_get_str(spec, "clusterIP"), "None") ||
	       str_eq(json_get_str(spec, "type"), "ExternalName");
}

/* Lists the Service's TCP ports as the end of a sentence, such as ", only 80, 443". */
static const char *ports_text(struct arena *a, const struct json *spec)
{
	const char *text = "";
	size_t n = 0;

	json_foreach (port, json_get(spec, "ports"))
		if (port_is_tcp(port) && n++ < MAX_PORTS_SHOWN)
			text = arena_printf(a, "%s,%s %lld", text, n == 1 ? " only" : "",
				(long long)json_get_int(port, "port", 0));
	return n > MAX_PORTS_SHOWN ? arena_printf(a, "%s and others", text) : text;
}

/* Checks a backend URL that points to the gateway's own Service. The gateway's ports are allowed,
 * because one of its documents may use another as its backend. */
static struct check gateway_call_check(const struct inputs *in, const struct service_call *call)
{
	const int64_t https_port =
		in->api.service_port > 0 ? in->api.service_port : in->conf.https_port;

	if (call->port == in->conf.http_port || call->port == https_port)
		return CHECK_NONE;
	return check_failed(in->arena, COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND,
		PATIENCE_ENDLESS,
		"backend %s:%lld: Service \"%s\" is the gateway's own, because it has the API's name; "
		"rename the API, such as to \"%s-api\", or the backend's Service",
		call->host, (long long)call->port, in->name, in->name);
}

const char *backend_services_find_namesake(const struct inputs *in)
{
	struct check c = CHECK_NONE;

	vec_foreach (const struct service_call *, call, &in->service_calls)
		if (service_is_gateway(in, call->service.ref))
			c = check_worse(c, gateway_call_check(in, call));
	return c.message;
}

static struct check call_check(const struct inputs *in, const struct service_call *call)
{
	const struct ref ref = call->service.ref;
	const struct object *service = world_find(in->world, ref.kind, ref.ns, ref.name);
	const struct json *spec = service ? json_get(service->json, "spec") : NULL;

	if (service_is_gateway(in, ref))
		return gateway_call_check(in, call);
	if (!service) /* it is read in the next reconcile, or is unreadable */
		return CHECK_NONE;
	if (service_has_port(spec, call->port))
		return CHECK_NONE;
	if (!service->json && !absence_is_certain(in, &call->service))
		return CHECK_NONE;
	if (!service->json)
		return check_failed(in->arena, COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND,
			PATIENCE_ENDLESS,
			"backend %s:%lld: Service \"%s\" not found in namespace \"%s\"; create it, or correct the backend's URL",
			call->host, (long long)call->port, ref.name, ref.ns);
	return check_failed(in->arena, COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND,
		PATIENCE_ENDLESS,
		"backend %s:%lld: Service \"%s\" has no port %lld%s; correct the backend's URL, or add the port",
		call->host, (long long)call->port, ref.name, (long long)call->port,
		ports_text(in->arena, spec));
}

struct check backend_services_check(const struct inputs *in)
{
	const struct json *hosts = hosts_json(in);
	/* Services are read for the hosts in the status, so changed hosts need another check. */
	const bool services_were_read =
		hosts ? json_equal(hosts, backend_services_hosts(in)) : !backend_services_hosts(in);
	struct check c = CHECK_NONE;

	vec_foreach (const struct service_call *, call, &in->service_calls)
		c = check_worse(c, call_check(in, call));
	return services_were_read ? c : check_again(c, PLAN_POLL_S);
}
