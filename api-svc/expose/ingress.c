#include "api-svc/expose/ingress.h"

#include <string.h>

#include "api-svc/expose/alb.h"
#include "api-svc/inputs/inputs.h"
#include "lib/api/derived_name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

bool ingress_is_wanted(const struct inputs *in)
{
	return in->conf.mode == OPERATOR_INGRESS || in->api.ingress_hostname;
}

/* Returns whether the Ingress forwards to the gateway's http port. That port is closed if httpsOnly
 * is set and the gateway's Service is a load balancer. */
bool ingress_calls_http(const struct inputs *in)
{
	return str_eq(in->conf.ingress.port, "http") &&
	       !(in->conf.https_only && in->conf.mode == OPERATOR_DEFAULT);
}

bool ingress_calls_https(const struct inputs *in)
{
	return ingress_is_wanted(in) && !ingress_calls_http(in);
}

bool ingress_may_copy_probe(const struct inputs *in)
{
	const char *class = in->conf.ingress.class;

	return !class || str_starts(class, "gce") || str_starts(class, "azure");
}

/* Ingress controllers read booleans with Go's strconv.ParseBool, which has these spellings. */
static bool is_false(const char *value)
{
	return str_eq_nocase(value, "false") || str_eq_nocase(value, "f") || str_eq(value, "0");
}

/* Returns true unless an annotation enables TLS passthrough, such as
 * "nginx.ingress.kubernetes.io/ssl-passthrough". */
bool ingress_ends_tls(const struct inputs *in)
{
	json_foreach (annotation, in->conf.ingress.annotations)
		if (strstr(json_key(annotation), "passthrough") && !is_false(json_str(annotation)))
			return false;
	return true;
}

const char *ingress_common_host(const struct inputs *in)
{
	return in->conf.ingress.host;
}

const char *ingress_host(const struct inputs *in)
{
	return in->api.ingress_hostname ? in->api.ingress_hostname : in->conf.ingress.host;
}

static struct json *path_make(const struct inputs *in, const char *path, const char *type)
{
	return json_format(in->arena,
		"{'path':%s,'pathType':%s,'backend':{'service':{'name':%s,'port':{'name':%s}}}}",
		path, type, in->name, ingress_calls_https(in) ? "https" : "http");
}

/* Some controllers compare prefixes by character, so "/store" also matches "/storefront". That path
 * may belong to another member, so a member's base path is matched exactly and with a slash. */
static void paths_add(const struct inputs *in, const char *path, struct json *list)
{
	if (in->api.shared_gateway && !str_ends(path, "/")) {
		json_add(list, path_make(in, path, "Exact"));
		path = arena_printf(in->arena, "%s/", path);
	}
	json_add(list, path_make(in, path, "Prefix"));
}

struct route ingress_make(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const struct conf_ingress *c = &in->conf.ingress;
	const char *host = ingress_host(in);
	const char *name = name_fit(a,
		arena_printf(a, "%s%s-%s", c->resource, alb_name_part(in, paths[0]), in->name), "",
		SUBDOMAIN_MAX_CHARS);
	const char *port = ingress_calls_https(in) ? "https" : "http";
	struct json *list = json_array(a);
	struct json *body;

	for (size_t i = 0; i < n; i++)
		paths_add(in, paths[i], list);
	body = json_format(a,
		"{'apiVersion':'networking.k8s.io/v1','kind':'Ingress',"
		"'metadata':{'name':%s,'labels':{'app':%s},'annotations':%j},"
		"'spec':{'rules':[{'host':%s,'http':{'paths':%j}}]}}",
		name, arena_printf(a, "%.63s", in->name), c->annotations, host, list);
	json_set_str(a, json_sub(a, body, "spec"), "ingressClassName", c->class_name);
	alb_order_set(in, paths, n, body);
	/* If httpsOnly has closed the configured http port, the Ingress uses the https port
	 * instead, and ingress-nginx must be told to use TLS there. */
	if (!str_eq(port, c->port))
		json_set_str(a, json_sub(a, json_sub(a, body, "metadata"), "annotations"),
			"nginx.ingress.kubernetes.io/backend-protocol", "HTTPS");
	if (c->tls_secret || in->conf.https_only)
		json_set(a, json_sub(a, body, "spec"), "tls",
			json_prune(json_format(
				a, "[{'hosts':[%s],'secretName':%s}]", host, c->tls_secret)));
	return (struct route){ KIND_INGRESS, name, host, paths, n, body };
}

const char *ingress_port(const struct json *object)
{
	const struct json *rule = json_first(json_path(object, "spec", "rules", NULL));
	const struct json *path = json_first(json_path(rule, "http", "paths", NULL));

	return json_str(json_path(path, "backend", "service", "port", "name", NULL));
}

void ingress_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_SECRET, in->ns, in->conf.ingress.tls_secret);
}

struct check ingress_refs_check(const struct inputs *in, const struct route *r)
{
	if (in->conf.ingress.tls_secret &&
		!world_get(in->world, KIND_SECRET, in->ns, in->conf.ingress.tls_secret))
		return check_failed(in->arena, COND_EXPOSED, REASON_SECRET_NOT_FOUND, PATIENCE_LATE,
			"Secret \"%s\" not found in namespace \"%s\"; create it with the certificate of %s, or correct tlsSecretName in ConfigMap ingress-configs",
			in->conf.ingress.tls_secret, in->ns, r->host);
	return CHECK_NONE;
}

struct check ingress_check(const struct inputs *in, const struct route *r)
{
	const char *address = route_state(in, r);

	if (*address)
		return check_ok(in->arena, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
			"Ingress %s serves host %s at %s", r->name, r->host, address);
	return check_failed(in->arena, COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE,
		"Ingress %s has no address yet; check that an ingress controller runs", r->name);
}
