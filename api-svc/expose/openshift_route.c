#include "api-svc/expose/openshift_route.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "lib/api/derived_name.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

bool openshift_route_is_wanted(const struct inputs *in)
{
	return in->conf.mode == OPERATOR_ROUTE;
}

bool openshift_route_calls_http(const struct inputs *in)
{
	return str_eq(in->conf.route.port, "http");
}

bool openshift_route_ends_tls(const struct inputs *in)
{
	return !str_eq(in->conf.route.termination, "passthrough");
}

const char *openshift_route_common_host(const struct inputs *in)
{
	return in->conf.route.host;
}

/* Returns the stem followed by the base path, with "-" for each "/". If that is not a valid name, a
 * hash of the path follows the stem instead. */
static const char *route_name(struct arena *a, const char *stem, const char *path)
{
	char *name = arena_printf(a, "%s%s", stem, str_eq(path, "/") ? "" : path);
	bool has_invalid_char = false;

	for (char *c = name; *c; c++) {
		bool fits = (*c >= 'a' && *c <= 'z') || (*c >= '0' && *c <= '9') || *c == '-' ||
			    *c == '.';

		has_invalid_char = has_invalid_char || (!fits && *c != '/');
		if (!fits)
			*c = '-';
	}
	if (!has_invalid_char && name_is_subdomain(name))
		return name;
	const char *end = arena_printf(a, "-%.8s", sha256_hex(a, path, strlen(path)));

	name = arena_printf(a, "%.200s%s", stem, end);
	return name_is_subdomain(name) ? name : name_fit(a, stem, end, SUBDOMAIN_MAX_CHARS);
}

/* Builds the Route for one base path. With TLS passthrough the router sees only the server name, so
 * the Route has no path. */
struct route openshift_route_make(const struct inputs *in, const char *const *path, size_t n UNUSED)
{
	struct arena *a = in->arena;
	const struct conf_route *c = &in->conf.route;
	bool is_passthrough = !openshift_route_ends_tls(in);
	const char *stem = arena_printf(a, "%s-%s", c->resource, in->name);
	const char *name = is_passthrough ? stem : route_name(a, stem, *path);
	struct json *body = json_format(a,
		"{'apiVersion':'route.openshift.io/v1','kind':'Route',"
		"'metadata':{'name':%s,'labels':{'app':%s},'annotations':%j},"
		"'spec':{'host':%s,'path':%s,'to':{'kind':'Service','name':%s,'weight':100},"
		"'port':{'targetPort':%s},'wildcardPolicy':'None'}}",
		name, arena_printf(a, "%.63s", in->name), c->annotations, c->host,
		is_passthrough ? NULL : *path, in->name, c->port);

	if (c->termination)
		json_set_str(a, json_sub(a, json_sub(a, body, "spec"), "tls"), "termination",
			c->termination);
	return (struct route){ KIND_ROUTE, name, c->host, is_passthrough ? route_all_paths : path,
		1, body };
}

const char *openshift_route_port(const struct json *object)
{
	return json_str(json_path(object, "spec", "port", "targetPort", NULL));
}

struct check openshift_route_check(const struct inputs *in, const struct route *r)
{
	const char *state = route_state(in, r);

	if (str_eq(state, "Admitted"))
		return check_ok(in->arena, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
			"host %s is served by Route %s", r->host, r->name);
	return check_failed(in->arena, COND_EXPOSED, REASON_NOT_ADMITTED, PATIENCE_LATE,
		"Route %s %s", r->name,
		*state ? "was rejected by the router; see kubectl describe route"
		       : "is not admitted by a router yet");
}
