#include "api-svc/pod/host_certificates.h"

#include <stdlib.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/backend_certificates.h"
#include "api-svc/pod/pod.h"
#include "lib/api/host.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/memo.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"

static bool secret_is_known(const struct inputs *in, const char *secret)
{
	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		if (str_eq(c->secret, secret))
			return true;
	return false;
}

static int certificates_compare(const void *left, const void *right)
{
	const struct host_certificate *x = *(const struct host_certificate *const *)left;
	const struct host_certificate *y = *(const struct host_certificate *const *)right;

	return strcmp(x->secret, y->secret);
}

void host_certificates_read(struct inputs *in)
{
	const struct vec hosts = gateways_allowed_hosts(in);
	struct vec *all = &in->host_certificates;

	vec_foreach (const struct host *, host, &hosts) {
		if (!host->tls_secret || secret_is_known(in, host->tls_secret))
			continue;
		struct host_certificate *c = arena_alloc(in->arena, sizeof(*c));

		*c = (struct host_certificate){ .secret = host->tls_secret,
			.host = host->name,
			.object = world_get(in->world, KIND_SECRET, in->ns, host->tls_secret) };
		vec_add(in->arena, all, c);
	}
	/* Another order of the hosts must not change the pod template. */
	if (all->n > 1)
		qsort((void *)all->at, all->n, sizeof(*all->at), certificates_compare);
}

void host_certificates_need(const struct inputs *in, struct needs *n)
{
	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		need_input(n, KIND_SECRET, in->ns, c->secret);
}

void host_certificates_fill(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;
	struct json *sources = json_array(a);

	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		json_add(sources,
			json_format(a,
				"{'secret':{'name':%s,'optional':true,'items':[{'key':'tls.crt','path':%s},{'key':'tls.key','path':%s}]}}",
				c->secret, arena_printf(a, "%s/tls.crt", c->secret),
				arena_printf(a, "%s/tls.key", c->secret)));
	if (json_first(sources))
		pod_mount_projection(pod, POD_HOSTS_VOLUME, sources, HOST_TLS_FOLDER);
}

/* Returns the host if a usable Secret's certificate is valid for it, and otherwise NULL. */
static const char *host_match(struct arena *a, const struct json *secret, const char *host)
{
	return cert_is_for_host(data_entry(a, secret, "tls.crt", NULL), host) ? host : NULL;
}

/* Checks a usable Secret's certificate against each host that names the Secret. */
static struct check names_check(const struct inputs *in, const struct host_certificate *c)
{
	const struct vec hosts = gateways_allowed_hosts(in);

	vec_foreach (const struct host *, host, &hosts)
		if (str_eq(host->tls_secret, c->secret) &&
			!memo_call(in->world->memo, in->arena, host_match, c->object, host->name))
			return check_failed(in->arena, COND_CERTIFICATES_VALID,
				REASON_INVALID_SECRET, PATIENCE_NONE,
				"the certificate of Secret \"%s\" is not valid for %s, so clients refuse it; add that host to its subjectAltName (dnsNames in cert-manager), or name another Secret",
				c->secret, host->name);
	return CHECK_NONE;
}

static struct check secret_check(const struct inputs *in, const struct host_certificate *c)
{
	struct err err;

	if (!c->object)
		return check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_CERT_PENDING,
			PATIENCE_LATE,
			"Secret \"%s\" does not exist yet, so %s has no certificate of its own; create the Secret, "
			"or see kubectl describe certificates,challenges -n %s",
			c->secret, c->host, in->ns);
	if (!certificates_secret_is_usable(in, c->object, &err))
		return check_failed(in->arena, COND_CERTIFICATES_VALID, REASON_INVALID_SECRET,
			PATIENCE_NONE, "Secret \"%s\" of host %s cannot be used: %s", c->secret,
			c->host, err.msg);
	return names_check(in, c);
}

struct check host_certificates_check(const struct inputs *in)
{
	struct check worst = CHECK_NONE;

	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		worst = check_worse(worst, secret_check(in, c));
	return worst;
}
