/* Sets up TLS for the NATS server. tls_sync reads the ConfigMap bus-config, generates a certificate
 * unless the user has provided one, writes the server's files, and publishes the CA to the clients'
 * Secrets. tls_prepare_routes covers the "routes", the connections between the servers of a
 * cluster. */
#include <arpa/inet.h>
#include <limits.h>
#include <stdio.h>

#include "bus-access/access.h"
#include "lib/api/access/bus.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"
#include "lib/x509/chain.h"
#include "lib/x509/make.h"
#include "lib/x509/pair.h"

#define SETTINGS "bus-config"
/* These annotations record the names and the hash of a generated certificate. The hash reveals
 * whether a user has replaced it. */
#define ANNOTATION_NAMES "apim.wso2.com/generated-for"
#define ANNOTATION_HASH "apim.wso2.com/generated-hash"
#define ROUTE_HOSTS "*.nats-headless" /* as in deploy/bus/three/nats.yaml */

enum {
	ROUTE_CERTIFICATE_DAYS = 3650, /* each start of a pod issues a new one */
	MAX_PORT = 65535,
};

static const char *base64_text(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

/* Creates or updates a Secret or ConfigMap, adding its name and namespace to `metadata`. Fails if
 * another replica wrote first. */
static bool object_write(const struct access *x, struct object *o, struct json *metadata,
	const struct json *data, struct err *err)
{
	struct arena *a = x->arena;
	struct kube_apply apply = { .manager = BUS_ACCESS, .force = true };

	json_set_str(a, metadata, "name", o->ref.name);
	json_set_str(a, metadata, "namespace", o->ref.ns);
	json_set_str(a, metadata, "resourceVersion", meta_version(o->json));
	apply.body = json_format(a, "{'apiVersion':'v1','kind':%s,'metadata':%j,'data':%j}",
		kind_info(o->ref.kind)->kind, metadata, data);
	if (!o->json)
		return x->kube.create(x->kube.self, a, apply.body, BUS_ACCESS, &o->json, err);
	if (!x->kube.apply(x->kube.self, a, &apply, 1, err))
		return false;
	o->json = apply.live;
	return true;
}

/* ---- settings ---- */

static const char *setting_get(const struct object *settings, const char *key)
{
	const char *value = json_get_str(json_get(settings->json, "data"), key);

	return str_empty(value) ? NULL : value;
}

/* Fails unless the setting has one of its two valid values, `strict` or `lax`. */
static bool setting_check(const struct access *x, const struct object *settings, const char *key,
	const char *strict, const char *lax, struct err *err)
{
	const char *value = setting_get(settings, key);

	return str_eq(value, strict) || str_eq(value, lax) ||
	       err_set(err, ERR_INVALID, "%s: %s is \"%.40s\": use \"%s\" or \"%s\"",
		       ref_text(x->arena, settings->ref), key, value, strict, lax);
}

/* Writes defaults for missing settings into the ConfigMap. The defaults depend on an annotation of
 * the credentials Secret, so without this they could change when that Secret is recreated. */
static bool settings_complete(const struct access *x, struct object *settings,
	const struct json *credentials, struct err *err)
{
	const bool is_new_installation = meta_annotation(credentials, BUS_ANNOTATION_TLS) != NULL;
	const char *tls = setting_get(settings, "tls");
	const char *monitoring = setting_get(settings, "monitoring");

	if (tls && monitoring)
		return true;
	if (!tls)
		tls = is_new_installation ? "required" : "optional";
	if (!monitoring)
		monitoring = is_new_installation ? "local" : "open";
	return object_write(x, settings, json_object(x->arena),
		json_format(x->arena, "{'tls':%s,'monitoring':%s}", tls, monitoring), err);
}

/* Reads the settings that the server applies only at its start. */
static bool read_start_settings(
	struct access *x, struct object *settings, const struct json *credentials, struct err *err)
{
	struct arena *a = x->arena;

	if (!settings_complete(x, settings, credentials, err) ||
		!setting_check(x, settings, "tls", "required", "optional", err) ||
		!setting_check(x, settings, "monitoring", "local", "open", err))
		return false;
	x->requires_tls = str_eq(setting_get(settings, "tls"), "required");
	return file_replace(a, arena_printf(a, "%s/monitoring.conf", x->options->access_dir),
		str_eq(setting_get(settings, "monitoring"), "open") ? "http: 0.0.0.0:8222\n" : "",
		err);
}

/* Converts host:port to a subject alternative name. Returns NULL if the address is malformed. */
static const char *address_to_name(struct arena *a, const char *address)
{
	const char *colon = strrchr(address, ':');
	struct in_addr ip;
	const char *host;

	if (!colon || integer_or(colon + 1, 1, MAX_PORT, 0) == 0)
		return NULL;
	host = arena_dupn(a, address, (size_t)(colon - address));
	if (!name_is_subdomain(host))
		return NULL;
	return arena_printf(a, "%s:%s", inet_pton(AF_INET, host, &ip) == 1 ? "IP" : "DNS", host);
}

/* Returns the subject alternative names for the server's certificate, and sets x->external_address.
 * Returns NULL if that setting is invalid. */
static const char *read_names(struct access *x, const struct object *settings, struct err *err)
{
	struct arena *a = x->arena;
	const char *ns = settings->ref.ns;
	const char *names = arena_printf(a,
		"DNS:nats.%s,DNS:nats.%s.svc,DNS:nats.%s.svc.cluster.local,DNS:localhost,IP:127.0.0.1",
		ns, ns, ns);
	const char *external;

	x->external_address = setting_get(settings, "externalAddress");
	if (!x->external_address)
		return names;
	external = address_to_name(a, x->external_address);
	if (external)
		return arena_printf(a, "%s,%s", names, external);
	err_set(err, ERR_INVALID,
		"%s: externalAddress is \"%.100s\": use host:port, as in events.example.com:4222",
		ref_text(a, settings->ref), x->external_address);
	return NULL;
}

/* ---- the certificate ---- */

/* Returns true if we generated the certificate, but for other names. A user's own certificate is
 * never outdated. */
static bool certificate_is_outdated(struct arena *a, const struct json *secret, const char *names)
{
	const char *pem = data_entry(a, secret, "tls.crt", NULL);

	return pem &&
	       str_eq(meta_annotation(secret, ANNOTATION_HASH), sha256_hex(a, pem, strlen(pem))) &&
	       !str_eq(meta_annotation(secret, ANNOTATION_NAMES), names);
}

static bool certificate_ensure(
	const struct access *x, struct object *secret, const char *names, struct err *err)
{
	struct arena *a = x->arena;
	char *pem;
	char *key;

	if (secret->json && !certificate_is_outdated(a, secret->json, names))
		return true;
	return cert_make(a, "apim message bus", names, &pem, &key, err) &&
	       object_write(x, secret,
		       json_format(a,
			       "{'annotations':{'" ANNOTATION_NAMES "':%s,'" ANNOTATION_HASH
			       "':%s}}",
			       names, sha256_hex(a, pem, strlen(pem))),
		       json_format(a, "{'tls.crt':%s,'tls.key':%s,'ca.crt':%s}",
			       base64_text(a, pem), base64_text(a, key), base64_text(a, pem)),
		       err);
}

/* Writes the server's TLS files. Certificate and key share one file, so that the server never reads
 * a mismatched pair. */
static bool certificate_install(struct access *x, const struct json *secret, struct err *err)
{
	struct arena *a = x->arena;
	const char *key = data_entry(a, secret, "tls.key", NULL);
	const char *ca = data_entry(a, secret, "ca.crt", NULL);
	const char *pem = data_entry(a, secret, "tls.crt", NULL);
	const char *file = arena_printf(a, "%s/server.pem", x->options->access_dir);

	if (!pem || !key || !ca)
		return err_set(
			err, ERR_INVALID, "expected the entries tls.crt, tls.key and ca.crt");
	x->certificate = pem;
	x->ca = chain_pem(a, ca, strlen(ca), err);
	if (!x->ca || !pair_is_valid(pem, key, err))
		return false;
	if (!file_replace(a, file, arena_printf(a, "%s\n%s", pem, key), err))
		return false;
	return file_replace(a, arena_printf(a, "%s/tls.conf", x->options->access_dir),
		arena_printf(a,
			"tls { cert_file: \"%s\", key_file: \"%s\", timeout: 4 }\nallow_non_tls: %s\n",
			file, file, x->requires_tls ? "false" : "true"),
		err);
}

/* Writes the CA, and optionally the gateways' key, to a Secret that NATS clients read. The CA is
 * left empty unless the server requires TLS, because the client library (cnats 3.4) does not use
 * TLS with a server that only offers it. */
static bool entries_publish(
	const struct access *x, struct object *secret, const char *gateway_key, struct err *err)
{
	struct arena *a = x->arena;
	struct json *data =
		json_format(a, "{'" BUS_CA "':%s}", base64_text(a, x->requires_tls ? x->ca : ""));

	if (gateway_key)
		json_set_str(a, data, BUS_GATEWAY_KEY, base64_text(a, gateway_key));
	if (!secret->json)
		return true;
	/* Write only if one of the entries differs. */
	json_foreach (entry, data)
		if (!json_equal(entry, json_path(secret->json, "data", json_key(entry), NULL)))
			return object_write(x, secret, json_object(a), data, err);
	return true;
}

/* Reads from tls.conf whether the running server requires TLS. */
static bool read_running_requirement(struct access *x, struct err *err)
{
	const char *path = arena_printf(x->arena, "%s/tls.conf", x->options->access_dir);
	FILE *f = fopen(path, "re");
	char line[PATH_MAX];

	if (!f)
		return err_set(err, ERR_NOT_FOUND,
			"%s is missing: run \"" BUS_ACCESS " prepare\" first", path);
	x->requires_tls = true;
	while (fgets(line, sizeof(line), f))
		if (str_eq(line, "allow_non_tls: true\n"))
			x->requires_tls = false;
	(void)fclose(f);
	return true;
}

bool tls_sync(struct access *x, bool before_start, struct err *err)
{
	const char *ns = x->options->system_namespace;
	struct object all[] = {
		{ .ref = { KIND_CONFIG_MAP, ns, SETTINGS } },
		{ .ref = { KIND_SECRET, ns, BUS_TLS_SECRET } },
		{ .ref = { KIND_SECRET, ns, BUS_SECRET } },
		{ .ref = { KIND_SECRET, ns, BUS_PORTAL_SECRET } },
	};
	struct object *settings = &all[0];
	struct object *certificate = &all[1];
	struct object *credentials = &all[2];
	struct object *portal = &all[3];
	const char *names;

	if (!x->kube.get(x->kube.self, x->arena, all, ARRAY_LEN(all), err))
		return false;
	if (before_start && !read_start_settings(x, settings, credentials->json, err))
		return false;
	if (!before_start && !read_running_requirement(x, err))
		return false;
	names = read_names(x, settings, err);
	if (!names || !certificate_ensure(x, certificate, names, err))
		return false;
	if (!certificate_install(x, certificate->json, err))
		return err_wrap(err, "%s", ref_text(x->arena, certificate->ref));
	return entries_publish(x, credentials, gateways_key(x), err) &&
	       entries_publish(x, portal, NULL, err);
}

bool tls_prepare_routes(const struct access *x, struct err *err)
{
	static const char purpose[] = "certificate authority of routes";
	const char *secret = x->options->nats_password;
	const char *dir = x->options->access_dir;
	struct authority ca = { .common_name = "apim message bus routes", .is_for_peers = true };
	struct arena *a = x->arena;
	struct issued issued_certificate;

	/* The CA's key is derived from the shared password, so all servers have the same one. */
	hmac_sha256(secret, strlen(secret), purpose, strlen(purpose), ca.seed);
	return authority_issue(a, &ca, ROUTE_HOSTS, x->now_s, ROUTE_CERTIFICATE_DAYS,
		       &issued_certificate, err) &&
	       file_replace(a, arena_printf(a, "%s/routes.pem", dir),
		       arena_printf(
			       a, "%s%s", issued_certificate.certificate, issued_certificate.key),
		       err) &&
	       file_replace(a, arena_printf(a, "%s/routes-ca.pem", dir),
		       issued_certificate.authority, err);
}
