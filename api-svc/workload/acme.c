#include "api-svc/workload/acme.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "lib/api/derived_name.h"
#include "lib/api/host.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/gzip.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"

#define PATH "spec.service.acmeHosts"

enum {
	SOLVER_PORT = 8089,
};

/* ---- the hosts ---- */

static bool host_is_allowed(const struct inputs *in, const char *host)
{
	return conf_host_is_allowed(&in->conf, in->ns, host, "", false);
}

/* Returns the hosts (const char *) that are well-formed and allowed. */
static struct vec hosts_served(const struct inputs *in)
{
	struct vec hosts = { 0 };

	if (!in->api.redirects_http || in->api.shared_gateway)
		return hosts;
	vec_foreach (char *, host, &in->api.acme_hosts)
		if (name_is_subdomain(host) && host_is_allowed(in, host))
			vec_add(in->arena, &hosts, host);
	return hosts;
}

static void host_validate(struct inputs *in, const char *host)
{
	if (str_starts(host, "*."))
		finding_add(&in->findings, FINDING_INVALID_FIELD, PATH,
			"has \"%.100s\", but HTTP-01 cannot prove a wildcard; list each name, or use DNS-01",
			host);
	else if (!name_is_subdomain(host))
		finding_add(&in->findings, FINDING_INVALID_FIELD, PATH,
			"has \"%.100s\", expected %s", host,
			host_expected(host, "a host name in lower case, such as shop.example"));
}

/* Returns the message for the well-formed hosts that are not allowed, or NULL. */
static const char *hosts_refusal(const struct inputs *in)
{
	struct vec hosts = { 0 };

	vec_foreach (char *, host, &in->api.acme_hosts)
		if (name_is_subdomain(host))
			vec_add(in->arena, &hosts, host);
	return conf_hosts_refusal(in->arena, &in->conf, in->ns, &hosts);
}

static bool spec_names_certificate(const struct api *api)
{
	vec_foreach (const struct host *, host, &api->listed_hosts)
		if (host->tls_secret)
			return true;
	return api->tls_secret != NULL;
}

void acme_validate(struct inputs *in)
{
	const struct api *api = &in->api;

	if (api->acme_hosts.n == 0)
		return;
	if (!api->redirects_http)
		finding_add(&in->findings, FINDING_INVALID_FIELD, PATH,
			"needs port 80; set spec.service.redirectHTTP to true");
	if (api->acme_hosts.n > MAX_HOSTS) {
		finding_add(&in->findings, FINDING_INVALID_FIELD, PATH,
			"has %zu hosts, the limit is %d; use DNS-01 for a larger certificate",
			api->acme_hosts.n, MAX_HOSTS);
		return;
	}
	vec_foreach (const char *, host, &api->acme_hosts)
		host_validate(in, host);
	if (api->listed_hosts.n == 0 && hosts_refusal(in))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED, PATH ": %s",
			hosts_refusal(in));
	if (!spec_names_certificate(api))
		finding_add(&in->findings, FINDING_UNUSED, PATH,
			"gives the gateway no certificate; set %s to the Secret of cert-manager's Certificate",
			api->listed_hosts.n > 0 ? "the hosts' tlsSecretName"
						: "spec.tlsSecretName");
	if (api->balancer_ranges.n > 0 && !vec_has_str(&api->balancer_ranges, "0.0.0.0/0"))
		finding_add(&in->findings, FINDING_UNUSED, PATH,
			"gets no challenges from outside spec.service.loadBalancerSourceRanges; use spec.sourceRanges instead, which does not block them");
}

const char *acme_or_certificate_host(const struct inputs *in, const char *addresses)
{
	const struct vec hosts = hosts_served(in);

	if (hosts.n > 0 && !str_empty(addresses))
		return hosts.at[0];
	return cert_host_find(in->arena, in->tls_certificate, addresses);
}

struct check acme_check(const struct inputs *in)
{
	const char *name = in->api.tls_secret;

	/* On a gateway with several hosts, a refused one must not hold back the others. */
	if (in->api.listed_hosts.n > 0 && hosts_refusal(in))
		return check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_REF_NOT_PERMITTED,
			PATIENCE_NONE, PATH ": %s", hosts_refusal(in));
	if (in->api.acme_hosts.n == 0 || !name || world_get(in->world, KIND_SECRET, in->ns, name))
		return CHECK_NONE;
	return check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_CERT_PENDING, PATIENCE_LATE,
		"waiting for cert-manager to write Secret \"%s\"; until then, new pods sign their own certificate; "
		"see kubectl describe certificates,challenges -n %s",
		name, in->ns);
}

/* ---- the solvers ---- */

/* Returns the label by which cert-manager names a host. */
static const char *host_label(struct arena *a, const char *host)
{
	return arena_printf(a, "%lu", gzip_adler32(host));
}

static const char *service_name(const struct inputs *in, const char *host)
{
	const char *end = arena_printf(in->arena, "-acme-%s", host_label(in->arena, host));

	return name_fit(in->arena, in->name, end, LABEL_MAX_CHARS);
}

void acme_fill(const struct inputs *in, struct pod *pod)
{
	const struct vec hosts = hosts_served(in);
	const char *list = NULL;

	vec_foreach (const char *, host, &hosts) {
		const char *entry = arena_printf(in->arena, "%s=%s.%s.svc:%d", host,
			service_name(in, host), in->ns, SOLVER_PORT);

		list = list ? arena_printf(in->arena, "%s,%s", list, entry) : entry;
	}
	pod_add_variable(pod, "GATEWAY_ACME_SOLVERS", list);
}

static struct json *service_manifest(const struct inputs *in, const char *host)
{
	return json_format(in->arena,
		"{'apiVersion':'v1','kind':'Service','metadata':{'name':%s},'spec':{'type':'ClusterIP',"
		"'selector':{'acme.cert-manager.io/http01-solver':'true','acme.cert-manager.io/http-domain':%s},"
		"'ports':[{'name':'http','port':%d,'targetPort':%d,'protocol':'TCP'}]}}",
		service_name(in, host), host_label(in->arena, host), SOLVER_PORT, SOLVER_PORT);
}

static bool service_is_wanted(const struct inputs *in, const struct vec *hosts, const char *name)
{
	vec_foreach (const char *, host, hosts)
		if (str_eq(name, service_name(in, host)))
			return true;
	return str_eq(name, in->name);
}

void acme_finish(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	const bool has_service = plan_apply_find(p, KIND_SERVICE, in->name) != NULL;
	const struct vec hosts = hosts_served(in);

	/* Hosts with the same checksum share a Service. */
	vec_foreach (const char *, host, &hosts)
		if (has_service && !plan_apply_find(p, KIND_SERVICE, service_name(in, host)))
			plan_apply(p, service_manifest(in, host), 0);
	json_foreach (child, json_path(in->world->root, "status", "children", NULL)) {
		const struct ref ref = { kind_by_name(json_get_str(child, "kind")), in->ns,
			json_get_str(child, "name") };

		if (ref.kind == KIND_SERVICE && !service_is_wanted(in, &hosts, ref.name))
			plan_delete(p, ref, NULL);
	}
}
