#include "portal/server/tasks.h"

#include <arpa/inet.h>
#include <string.h>

#include "gateway/core/contract/contract.h"
#include "lib/api/access/bus.h"
#include "lib/api/object.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/x509/cert.h"
#include "lib/x509/make.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"

#define SERVICE "wso2apim"
#define ANNOTATION_NAMES "apim.wso2.com/names"

static void set_success(struct txn *t)
{
	t->response.status = 204;
}

/* ---- certificates ---- */

static const char *encoded(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

static const char *service_names(const struct txn *t)
{
	const char *ns = t->portal->ns;

	return arena_printf(t->arena,
		"DNS:" SERVICE ",DNS:" SERVICE ".%s,DNS:" SERVICE ".%s.svc,DNS:" SERVICE
		".%s.svc.cluster.local,DNS:localhost,IP:127.0.0.1",
		ns, ns, ns);
}

/* Returns the names for the public certificate: the Service's names and the host of the URL. */
static const char *public_names(const struct txn *t)
{
	const char *names = service_names(t);
	struct contract_target url;
	struct in6_addr address;
	const char *entry;
	struct err err;

	if (!contract_target_parse(t->arena, t->portal->url, &url, &err))
		return names;
	/* Remove the brackets around an IPv6 address. */
	if (url.host[0] == '[')
		url.host = arena_dupn(t->arena, url.host + 1, strlen(url.host) - 2);
	const int family = strchr(url.host, ':') ? AF_INET6 : AF_INET;
	const bool is_ip_address = inet_pton(family, url.host, &address) == 1;

	entry = arena_printf(t->arena, "%s:%s,", is_ip_address ? "IP" : "DNS", url.host);
	/* Prepend the host unless it is already listed. The comma prevents a partial match. */
	return strstr(arena_printf(t->arena, "%s,", names), entry)
		       ? names
		       : arena_printf(t->arena, "%s%s", entry, names);
}

/* Returns whether the portal generated this certificate for host names other than `names`. The
 * annotation alone is no proof, because it survives a kubectl apply of the administrator's own
 * certificate. */
static bool was_made_for_other_names(struct txn *t, const struct json *live, const char *names)
{
	const char *made_for = meta_annotation(live, ANNOTATION_NAMES);
	const char *pem = data_entry(t->arena, live, "tls.crt", NULL);
	struct cert cert;
	struct err err;

	if (!made_for || str_eq(made_for, names) || !pem)
		return false;
	/* A generated certificate is its own CA, and has the Service's name as its subject. */
	return str_eq(pem, data_entry(t->arena, live, "ca.crt", NULL)) &&
	       cert_read(t->arena, pem, strlen(pem), &cert, &err) &&
	       str_eq(cert.subject, "CN=" SERVICE);
}

static void object_write(struct txn *t, const struct json *live, struct json *wanted)
{
	if (!live)
		txn_create(t, wanted);
	else if (!json_equal(json_get(live, "data"), json_get(wanted, "data")))
		txn_update(t, live, wanted);
}

/* Generates a self-signed certificate if the Secret is missing, or if the portal generated its
 * certificate for other host names. */
static void certificate_ensure(struct txn *t, const char *secret, const char *names)
{
	const struct json *live;
	char *certificate;
	char *key;
	struct err err;

	if (!txn_get(t, (struct ref){ KIND_SECRET, t->portal->ns, secret }, &live) ||
		(live && !was_made_for_other_names(t, live, names)))
		return;
	if (!cert_make(t->arena, SERVICE, names, &certificate, &key, &err)) {
		fault_reply(t, 500, "%s", err.msg);
		return;
	}
	object_write(t, live,
		json_format(t->arena,
			"{'apiVersion':'v1','kind':'Secret','type':'kubernetes.io/tls',"
			"'metadata':{'namespace':%s,'name':%s,'labels':{'" LABEL_PART_OF
			"':'" PART_OF "'},'annotations':{'" ANNOTATION_NAMES "':%s}},"
			"'data':{'tls.crt':%s,'tls.key':%s,'ca.crt':%s}}",
			t->portal->ns, secret, names, encoded(t->arena, certificate),
			encoded(t->arena, key), encoded(t->arena, certificate)));
}

void task_ensure_certificates(struct txn *t)
{
	set_success(t);
	certificate_ensure(t, TLS_SECRET, public_names(t));
	certificate_ensure(t, GATEWAYS_TLS_SECRET, service_names(t));
}

const char *task_tls_entry(struct txn *t, const char *secret, const char *key)
{
	const struct json *live;

	return txn_get(t, (struct ref){ KIND_SECRET, t->portal->ns, secret }, &live)
		       ? data_entry(t->arena, live, key, NULL)
		       : NULL;
}

/* ---- gateways ---- */

/* Builds the ConfigMap with the issuer, keys and URLs that gateways need to verify the portal's
 * tokens. */
static struct json *announcement(struct txn *t, const char *ca, const char *jwks)
{
	const char *internal_url =
		arena_printf(t->arena, "https://" SERVICE ".%s.svc:9443", t->portal->ns);
	struct json *map = json_format(t->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
		"'labels':{'" LABEL_PART_OF "':'" PART_OF "'}},'data':{'issuer':%s,'audience':%s,"
		"'jwksURL':%s,'liveURL':%s,'jwks':%s,'ca.crt':%s}}",
		t->portal->system_ns, ANNOUNCEMENT,
		arena_printf(t->arena, "%s/oauth2/token", t->portal->url),
		"http://org.wso2.apimgt/gateway",
		arena_printf(t->arena, "%s/oauth2/jwks", internal_url),
		arena_printf(t->arena, "%s/gateway/live", internal_url), jwks, ca);

	json_set_str(
		t->arena, json_sub(t->arena, map, "data"), PORTAL_STATUS_NAMESPACE, t->portal->ns);
	return map;
}

void task_announce(struct txn *t)
{
	const struct ref ref = { KIND_CONFIG_MAP, t->portal->system_ns, ANNOUNCEMENT };
	const struct json *live;
	const char *ca = task_tls_entry(t, GATEWAYS_TLS_SECRET, "tls.crt");
	const struct keyring *keys = keyring_get(t);
	const struct ref ca_ref = { KIND_CONFIG_MAP, t->portal->ns, CA_CONFIG_MAP };
	const struct json *live_ca;

	if (!keys || !txn_get(t, ref, &live) || !txn_get(t, ca_ref, &live_ca) || t->incomplete)
		return;
	if (!ca) {
		fault_reply(t, 503, "waiting for Secret " GATEWAYS_TLS_SECRET);
		return;
	}
	set_success(t);
	object_write(t, live, announcement(t, ca, keys->jwks));
	object_write(t, live_ca,
		json_format(t->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
			"'labels':{'" LABEL_PART_OF "':'" PART_OF "'}},'data':{'ca.crt':%s}}",
			ca_ref.ns, ca_ref.name, ca));
}

/* ---- the message bus ---- */

const char *task_bus_entry(struct txn *t, const char *key)
{
	const struct ref ref = { KIND_SECRET, t->portal->system_ns, BUS_PORTAL_SECRET };
	const struct json *live;

	return txn_get(t, ref, &live) ? data_entry(t->arena, live, key, NULL) : NULL;
}

void task_read_bus_secret(struct txn *t)
{
	/* Asking for any entry loads the whole Secret into the transaction. */
	(void)task_bus_entry(t, "password");
	set_success(t);
}
