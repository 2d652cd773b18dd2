/* The fallback handler for paths of WSO2's REST API that the portal does not implement. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/rest/handlers.h"
#include "portal/rest/rest.h"

#define ROOT "/api/am/"

enum {
	NAMES_MAX = 512,
};

/* Returns a route's resource, such as "applications" for
 * "/api/am/store/{version:v1}/applications/{id}". Returns NULL if the route is not in that part of
 * the REST API (here "store"). */
static const char *route_resource(struct arena *a, const char *path, const char *part, size_t n)
{
	const char *p = path + strlen(ROOT);

	if (strncmp(p, part, n) != 0 || p[n] != '/')
		return NULL;
	p += n + 1;
	p += strcspn(p, "/");
	p += *p == '/';
	return arena_dupn(a, p, strcspn(p, "/"));
}

static void add_once(struct str *names, const char *name)
{
	const char *at = strstr(names->ptr, name);

	if (!*name || (at && (at == names->ptr || at[-1] == ' ')))
		return;
	str_addf(names, "%s%s", names->len > 0 ? ", " : "", name);
}

/* Responds with 501 to a path of WSO2's REST API that the portal lacks, and lists the resources
 * that it has. */
void rest_missing(struct txn *t)
{
	const char *part = t->request->path + strlen(ROOT);
	const size_t n = strcspn(part, "/");
	struct str names;

	str_init(&names, t->arena, NAMES_MAX);
	for (const struct route *r = rest_routes.at; r < rest_routes.at + rest_routes.n; r++) {
		const char *name = r->summary ? route_resource(t->arena, r->path, part, n) : NULL;

		if (name)
			add_once(&names, name);
	}
	fault_reply(t, 501,
		"the portal does not implement %s %.200s; below " ROOT
		"%s it implements %s: see %s/openapi.json",
		t->request->method, t->request->path,
		names.len > 0 ? arena_dupn(t->arena, part, n) : "",
		names.len > 0 ? names.ptr : "admin, publisher and store", t->portal->url);
}
