#include "portal-svc/chores.h"

#include "lib/api/access/bus.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/x509/make.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/keys/keyring.h"

#define SERVICE "wso2apim"

static void done(struct txn *t)
{
	t->response.status = 204;
}

/* ---- certificates ---- */

static const char *encoded(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

/* The names by which people and gateways reach the portal. */
static const char *names(const struct txn *t)
{
	const char *ns = t->portal->ns;

	return arena_printf(t->arena,
		"DNS:" SERVICE ",DNS:" SERVICE ".%s,DNS:" SERVICE ".%s.svc,DNS:" SERVICE
		".%s.svc.cluster.local,DNS:localhost,IP:127.0.0.1",
		ns, ns, ns);
}

static void make_if_missing(struct txn *t, const char *secret)
{
	const struct json *live;
	char *certificate;
	char *key;
	struct err err;

	if (!txn_get(t, (struct ref){ KIND_SECRET, t->portal->ns, secret }, &live) || live)
		return;
	if (!cert_make(t->arena, SERVICE, names(t), &certificate, &key, &err)) {
		fault_reply(t, 500, "%s", err.msg);
		return;
	}
	txn_create(t, json_format(t->arena,
			      "{'apiVersion':'v1','kind':'Secret','type':'kubernetes.io/tls',"
			      "'metadata':{'namespace':%s,'name':%s,'labels':{'" LABEL_PART_OF
			      "':'" PART_OF "'}},"
			      "'data':{'tls.crt':%s,'tls.key':%s,'ca.crt':%s}}",
			      t->portal->ns, secret, encoded(t->arena, certificate),
			      encoded(t->arena, key), encoded(t->arena, certificate)));
}

void chore_tls(struct txn *t)
{
	done(t);
	make_if_missing(t, TLS_SECRET);
	make_if_missing(t, GATEWAYS_TLS_SECRET);
}

const char *chore_tls_entry(struct txn *t, const char *secret, const char *key)
{
	const struct json *live;

	return txn_get(t, (struct ref){ KIND_SECRET, t->portal->ns, secret }, &live)
		       ? data_entry(t->arena, live, key, NULL)
		       : NULL;
}

/* ---- gateways ---- */

static struct json *announcement(struct txn *t, const char *ca, const char *jwks)
{
	const char *inside =
		arena_printf(t->arena, "https://" SERVICE ".%s.svc:9443", t->portal->ns);

	return json_format(t->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
		"'labels':{'" LABEL_PART_OF "':'" PART_OF "'}},'data':{'issuer':%s,'audience':%s,"
		"'jwksURL':%s,'liveURL':%s,'jwks':%s,'ca.crt':%s}}",
		t->portal->system_ns, ANNOUNCEMENT,
		arena_printf(t->arena, "%s/oauth2/token", t->portal->url),
		"http://org.wso2.apimgt/gateway", arena_printf(t->arena, "%s/oauth2/jwks", inside),
		arena_printf(t->arena, "%s/gateway/live", inside), jwks, ca);
}

void chore_announce(struct txn *t)
{
	const struct ref ref = { KIND_CONFIG_MAP, t->portal->system_ns, ANNOUNCEMENT };
	const struct json *live;
	const char *ca = chore_tls_entry(t, GATEWAYS_TLS_SECRET, "tls.crt");
	const struct keyring *keys = keyring_get(t);
	struct json *wanted;

	if (!keys || !txn_get(t, ref, &live) || t->incomplete)
		return;
	if (!ca) {
		fault_reply(t, 503, "waiting for Secret " GATEWAYS_TLS_SECRET);
		return;
	}
	done(t);
	wanted = announcement(t, ca, keys->jwks);
	if (!live)
		txn_create(t, wanted);
	else if (!json_equal(json_get(live, "data"), json_get(wanted, "data")))
		txn_update(t, live, wanted);
}

/* ---- the message bus ---- */

const char *chore_bus_entry(struct txn *t, const char *key)
{
	const struct ref ref = { KIND_SECRET, t->portal->system_ns, BUS_PORTAL_SECRET };
	const struct json *live;

	return txn_get(t, ref, &live) ? data_entry(t->arena, live, key, NULL) : NULL;
}

void chore_bus(struct txn *t)
{
	(void)chore_bus_entry(t, "password");
	done(t);
}
