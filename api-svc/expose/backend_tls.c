#include "api-svc/expose/backend_tls.h"

#include <string.h>

#include "api-svc/expose/httproute.h"
#include "api-svc/expose/ingress.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"
#include "lib/x509/make.h"

#define AUTHORITY_NAME "apim-operator gateways"

enum {
	LIFE_DAYS = 90,
	RENEW_BEFORE_S = 45 * 24 * 60 * 60,
};

/* Names the API's TLS Secret, CA ConfigMap or BackendTLSPolicy. The name has a dot, because
 * <api>-mgw-ca would collide with the copy of a document from a ConfigMap named "ca". */
static struct ref child_ref(const struct inputs *in, enum kind kind)
{
	const char *suffix = kind == KIND_SECRET ? "-tls" : kind == KIND_CONFIG_MAP ? "-ca" : "";

	return (struct ref){ kind, in->ns, arena_printf(in->arena, "%s.mgw%s", in->name, suffix) };
}

static const struct json *child_get(const struct inputs *in, enum kind kind)
{
	return world_get(in->world, kind, in->ns, child_ref(in, kind).name);
}

static bool child_is_recorded(const struct inputs *in, enum kind kind)
{
	struct child c;

	return world_child(in->world, kind, child_ref(in, kind).name, &c);
}

/* Shared pods have a wildcard, so that their certificate needs no change when a member joins, and
 * the member's BackendTLSPolicy needs none when it moves. */
static const char *server_name(const struct inputs *in)
{
	return arena_printf(in->arena, "%s.%s.svc", in->is_shared_gateway ? "*" : in->name, in->ns);
}

static bool pods_are_verified(const struct conf *c, enum operator_mode mode, const struct api *spec)
{
	return c->deploy && (mode == OPERATOR_GATEWAY || spec->http_route.is_set) &&
	       str_eq(c->http_route.port, "https");
}

static bool tls_is_wanted(const struct inputs *in)
{
	return pods_are_verified(&in->conf, in->conf.mode, &in->api);
}

bool backend_tls_is_replaced(const struct conf *c, enum operator_mode mode, const struct api *spec)
{
	if (pods_are_verified(c, mode, spec))
		return false;
	vec_foreach (const struct conf_mount *, m, &c->mounts)
		if (!m->kaniko && m->path && str_starts(m->path, "/etc/gateway/tls"))
			return true;
	return spec->tls_secret || api_sets_variable(spec, "GATEWAY_TLS_DIR");
}

static const struct object *installation_secret(const struct inputs *in)
{
	return world_find(in->world, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);
}

/* Derives the CA's key from the installation's secret, so that every replica gets the same CA
 * without storing it. Returns false if the secret is missing or too short. */
static bool authority_get(const struct inputs *in, struct authority *ret)
{
	static const char purpose[] = "certificate authority of gateways";
	const struct object *o = installation_secret(in);
	size_t n = 0;
	const char *secret = o ? data_entry(in->arena, o->json, "key", &n) : NULL;

	if (!secret || n < SHA256_BYTES)
		return false;
	*ret = (struct authority){ .common_name = AUTHORITY_NAME };
	hmac_sha256(secret, n, purpose, strlen(purpose), ret->seed);
	return true;
}

/* Returns whether the pods need their certificate. An API's pods keep it until the HTTPRoute has
 * changed or is deleted. Shared pods get it in advance, so that a member's first HTTPRoute does not
 * restart them. */
static bool certificate_is_needed(const struct inputs *in)
{
	struct authority ca;

	if (tls_is_wanted(in) || httproute_live_calls_https(in))
		return true;
	return in->is_shared_gateway && in->conf.deploy &&
	       !backend_tls_is_replaced(&in->conf, in->conf.mode, &in->api) &&
	       (authority_get(in, &ca) || child_is_recorded(in, KIND_SECRET));
}

void backend_tls_read(struct inputs *in)
{
	struct authority ca;

	if (!tls_is_wanted(in))
		return;
	if (in->api.tls_secret && !ingress_is_wanted(in))
		finding_add(&in->findings, FINDING_UNUSED, "spec.tlsSecretName",
			"has no effect behind an HTTPRoute; give the certificate to the Gateway's listener");
	if (installation_secret(in) && !authority_get(in, &ca))
		inputs_problem(in,
			child_get(in, KIND_SECRET) ? PROBLEM_TOLERATED : PROBLEM_UNRESOLVED,
			REASON_SECRET_NOT_FOUND,
			"the gateway's certificate cannot be issued: Secret \"" SECURITY_KEYS_SECRET
			"\" in namespace \"%s\" has no entry \"key\" of 32 bytes or more; see ConfigMap " CONF_STATUS,
			in->world->system_ns);
}

void backend_tls_need(const struct inputs *in, struct needs *n)
{
	if (!certificate_is_needed(in) && !in->is_shared_gateway)
		return;
	need_input(n, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);
	need_child(n, KIND_SECRET, in->ns, child_ref(in, KIND_SECRET).name);
	/* Only a policy that was read is written. A SharedGateway leaves that to its members. */
	if (!in->is_shared_gateway)
		need_child(n, KIND_BACKEND_TLS_POLICY, in->ns,
			child_ref(in, KIND_BACKEND_TLS_POLICY).name);
}

void backend_tls_fill(const struct inputs *in, struct pod *pod)
{
	if (!certificate_is_needed(in))
		return;
	pod_mount_secret(pod, "backend-tls", child_ref(in, KIND_SECRET).name, false);
	pod_add_variable(pod, "GATEWAY_TLS_DIR", "/etc/gateway/backend-tls");
}

/* Returns the seconds until the certificate must be renewed, or 0 if that is due. */
static int64_t renewal_in_s(
	const struct inputs *in, const struct authority *ca, const struct issued *issued)
{
	struct cert cert;
	struct err err;

	if (!authority_has_issued(ca, server_name(in), issued) ||
		!cert_read(
			in->arena, issued->certificate, strlen(issued->certificate), &cert, &err) ||
		cert.not_after - RENEW_BEFORE_S < in->world->now_s)
		return 0;
	return cert.not_after - RENEW_BEFORE_S - in->world->now_s;
}

/* Gets the Secret's current certificate, or issues a new one if it is missing, damaged or old. */
static bool certificate_get(struct plan *p, const struct inputs *in, struct issued *ret)
{
	const struct json *live = child_get(in, KIND_SECRET);
	struct authority ca;
	struct err err;
	int64_t left_s;
	size_t n;

	if (!authority_get(in, &ca))
		return false;
	*ret = (struct issued){ data_entry(p->arena, live, "tls.crt", &n),
		data_entry(p->arena, live, "tls.key", &n),
		data_entry(p->arena, live, "ca.crt", &n) };
	left_s = renewal_in_s(in, &ca, ret);
	if (left_s > 0) {
		plan_revisit(p, left_s);
		return true;
	}
	plan_revisit(p, (int64_t)LIFE_DAYS * 24 * 60 * 60 - RENEW_BEFORE_S);
	return authority_issue(
		p->arena, &ca, server_name(in), p->world->now_s, LIFE_DAYS, ret, &err);
}

static const char *pem_to_base64(struct arena *a, const char *pem)
{
	return base64_encode(a, pem, strlen(pem));
}

static void certificate_apply(struct plan *p, const struct inputs *in)
{
	struct arena *a = p->arena;
	struct issued issued;

	if (!certificate_get(p, in, &issued))
		return;
	plan_apply(p,
		json_format(a,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque',"
			"'data':{'tls.crt':%s,'tls.key':%s,'ca.crt':%s}}",
			child_ref(in, KIND_SECRET).name, pem_to_base64(a, issued.certificate),
			pem_to_base64(a, issued.key), pem_to_base64(a, issued.authority)),
		0);
	plan_apply(p,
		json_format(a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s},'data':{'ca.crt':%s}}",
			child_ref(in, KIND_CONFIG_MAP).name, issued.authority),
		0);
}

static struct json *policy_manifest(const struct inputs *in)
{
	return json_format(in->arena,
		"{'apiVersion':'gateway.networking.k8s.io/v1','kind':'BackendTLSPolicy','metadata':{'name':%s},"
		"'spec':{'targetRefs':[{'group':'','kind':'Service','name':%s,'sectionName':'https'}],"
		"'validation':{'hostname':%s,'caCertificateRefs':[{'group':'','kind':'ConfigMap','name':%s}]}}}",
		child_ref(in, KIND_BACKEND_TLS_POLICY).name, in->name, server_name(in),
		child_ref(in, KIND_CONFIG_MAP).name);
}

static bool policy_is_served(const struct inputs *in)
{
	const struct ref ref = child_ref(in, KIND_BACKEND_TLS_POLICY);
	const struct object *o = world_find(in->world, ref.kind, ref.ns, ref.name);

	return o && !o->no_kind;
}

void backend_tls_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	static const enum kind kinds[] = { KIND_SECRET, KIND_CONFIG_MAP, KIND_BACKEND_TLS_POLICY };

	if (!certificate_is_needed(in)) {
		/* Old pods mount the Secret until the rollout is complete. */
		for (size_t i = 0; i < ARRAY_LEN(kinds) && rolled_out; i++)
			if (child_is_recorded(in, kinds[i]))
				plan_delete(p, child_ref(in, kinds[i]), NULL);
		return;
	}
	/* An invalid API gets renewals, but no first certificate. */
	if (!inputs_are_valid(in) && !child_is_recorded(in, KIND_SECRET))
		return;
	certificate_apply(p, in);
	if (policy_is_served(in))
		plan_apply(p, policy_manifest(in), 0);
}

bool backend_tls_is_unserved(const struct inputs *in)
{
	return tls_is_wanted(in) && !policy_is_served(in);
}

struct check backend_tls_check(const struct inputs *in)
{
	const struct ref ref = child_ref(in, KIND_BACKEND_TLS_POLICY);

	if (!tls_is_wanted(in))
		return CHECK_NONE;
	return httproute_status_check(in, ref, child_get(in, ref.kind),
		"if the Gateway's controller cannot use this policy, set transportMode to http in ConfigMap gateway-configs");
}
