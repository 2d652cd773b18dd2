#include "api-svc/expose/route.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

const char *const route_all_paths[] = { "" };

char *route_url_path(struct arena *a, const char *base_path)
{
	struct str s;

	str_init(&s, a, 3 * strlen(base_path) + 1);
	for (const char *c = base_path; *c; c++)
		if (strchr("/:@!$&'()*+,;=", *c))
			str_addc(&s, *c);
		else
			percent_add_component(&s, (const char[]){ *c, '\0' });
	return s.ptr;
}

struct ref route_gateway_ref(const struct inputs *in, enum kind kind, const char *text)
{
	const char *slash = strchr(text, '/');

	if (!slash)
		return (struct ref){ kind, in->ns, text };
	return (struct ref){ kind, arena_dupn(in->arena, text, (size_t)(slash - text)), slash + 1 };
}

/* Handles three layouts: an Ingress has its paths in spec.rules, a VirtualService in spec.http, and
 * an OpenShift Route in spec.path. */
struct route route_read(struct arena *a, const struct json *object)
{
	const struct json *spec = json_get(object, "spec");
	const struct json *rule = json_first(json_get(spec, "rules"));
	const struct ref ref = ref_of(object);
	const char *host = json_get_str(rule ? rule : spec, "host");
	struct json *found = json_array(a);
	const char **paths;
	size_t n = 0;

	json_foreach (path, json_path(rule, "http", "paths", NULL))
		json_add(found, json_dup(a, path));
	json_foreach (match, json_get(json_first(json_get(spec, "http")), "match"))
		json_foreach (uri, json_get(match, "uri"))
			json_add(found, json_format(a, "{'path':%j}", uri));
	if (json_len(found) == 0)
		json_add(found, json_format(a, "{'path':%j}", json_get(spec, "path")));
	paths = arena_alloc(a, json_len(found) * sizeof(*paths));
	json_foreach (path, found)
		paths[n++] = json_get_str(path, "path") ? json_get_str(path, "path") : "";
	if (!host)
		host = json_str(json_first(json_get(spec, "hosts")));
	return (struct route){ ref.kind, ref.name, host ? host : "", paths, n, object };
}

const char *route_state(const struct inputs *in, const struct route *r)
{
	return child_state(in->arena, r->kind, world_get(in->world, r->kind, in->ns, r->name));
}
