#include "api-svc/pod/backend_certificates.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "gateway/core/auth/backend_jwt.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/memo.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/chain.h"
#include "lib/x509/pair.h"

static void read_one(const struct world *w, struct inputs *in, const char *secret)
{
	const struct object *o = world_find(w, KIND_SECRET, in->ns, secret);
	struct toolkit_certificate c = { .name = secret };
	const char *entry = "certificate.crt";
	struct err err;

	if (!o)
		return;
	if (!o->json) {
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECRET_NOT_FOUND,
			"Secret \"%s\" of spec.definition.endpointCertificates not found in namespace \"%s\"; create it "
			"with the backend's certificate in the entry %s",
			secret, in->ns, entry);
		return;
	}
	c.bytes = data_entry(w->arena, o->json, entry, &c.n);
	if (!c.bytes) {
		entry = "ca.crt"; /* as cert-manager names it */
		c.bytes = data_entry(w->arena, o->json, entry, &c.n);
	}
	if (!c.bytes) {
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"%s\" of spec.definition.endpointCertificates has no entry certificate.crt or ca.crt, "
			"expected a certificate there",
			secret);
		return;
	}
	if (chain_pem(w->arena, c.bytes, c.n, &err))
		in->certificates[in->n_certificates++] = c;
	else
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"%s\" of spec.definition.endpointCertificates, entry %s: %s",
			secret, entry, err.msg);
}

/* A gateway without the key would refuse everybody: it is not made. */
static void check_signing_key(const struct world *w, struct inputs *in)
{
	const struct object *o = world_find(w, KIND_SECRET, in->ns, BACKEND_JWT_SECRET);
	const char *key;
	struct err err;
	size_t n;

	if (!in->conf.backend_jwt || !o)
		return;
	key = data_entry(w->arena, o->json, "tls.key", &n);
	if (!o->json)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECRET_NOT_FOUND,
			"Secret \"" BACKEND_JWT_SECRET
			"\" not found in namespace \"%s\", but enabledJwtGenerator of apim-config needs it to "
			"sign backend JWTs; create it with an RSA key in the entry tls.key",
			in->ns);
	else if (!key)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"" BACKEND_JWT_SECRET
			"\" in namespace \"%s\" has no entry tls.key, expected an RSA key there",
			in->ns);
	else if (!assertion_key_check(key, n, &err))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"" BACKEND_JWT_SECRET "\" in namespace \"%s\", entry tls.key: %s",
			in->ns, err.msg);
}

static const char *pair_error(
	struct arena *a, const struct json *secret, const char *argument UNUSED)
{
	const char *certificate = data_entry(a, secret, "tls.crt", NULL);
	const char *key = data_entry(a, secret, "tls.key", NULL);
	struct err err;

	if (!certificate || !key)
		return "expected the entries tls.crt and tls.key";
	if (pair_is_valid(certificate, key, &err) && pair_chain_is_loadable(certificate, &err))
		return NULL;
	return arena_dup(a, err.msg);
}

bool certificates_secret_is_usable(
	const struct inputs *in, const struct json *secret, struct err *err)
{
	const char *error = memo_call(in->world->memo, in->arena, pair_error, secret, NULL);

	return !error || err_set(err, ERR_INVALID, "%s", error);
}

static void listener_check(struct inputs *in, const char *name)
{
	const struct object *o = world_find(in->world, KIND_SECRET, in->ns, name);
	struct err err;

	if (!o)
		return;
	in->conf.ingress.tls_secret = name;
	in->tls_certificate = data_entry(in->arena, o->json, "tls.crt", NULL);
	/* With ACME, the gateway must run before its first certificate can be issued. */
	if (!o->json && in->api.acme_hosts.n > 0)
		return;
	if (!o->json)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECRET_NOT_FOUND,
			"Secret \"%s\" of spec.tlsSecretName not found; create it: kubectl create "
			"secret tls %s -n %s --cert=FILE --key=FILE",
			name, name, in->ns);
	else if (!certificates_secret_is_usable(in, o->json, &err))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"%s\" of spec.tlsSecretName: %s", name, err.msg);
	else if (in->no_credentials)
		inputs_withhold(in, "Secret", name);
}

void certificates_read(struct inputs *in)
{
	const struct world *w = in->world;
	const struct vec *names = &in->api.endpoint_certificates;

	check_signing_key(w, in);
	if (in->api.tls_secret)
		listener_check(in, in->api.tls_secret);
	in->certificates = arena_alloc(w->arena, (names->n + 1) * sizeof(*in->certificates));
	vec_foreach (const char *, secret, names)
		read_one(w, in, secret);
}

void certificates_need(const struct inputs *in, struct needs *n)
{
	vec_foreach (const char *, secret, &in->api.endpoint_certificates)
		need_input(n, KIND_SECRET, in->ns, secret);
	need_input(n, KIND_SECRET, in->ns, in->api.tls_secret);
	if (in->conf.backend_jwt)
		need_input(n, KIND_SECRET, in->ns, BACKEND_JWT_SECRET);
}

void certificates_fill(const struct inputs *in, struct pod *pod)
{
	if (!in->api.tls_secret || in->no_credentials)
		return;
	/* The administrator may have mounted a certificate for all gateways at the usual place. */
	pod_mount_secret(pod, "api-tls", in->api.tls_secret, true);
	pod_add_variable(pod, "GATEWAY_TLS_DIR", "/etc/gateway/api-tls");
}
