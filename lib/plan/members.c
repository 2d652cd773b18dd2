#include "lib/plan/members.h"

#include <inttypes.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

static void name_add(struct arena *a, struct vec *names, const char *name)
{
	if (!str_empty(name) && !vec_has_str(names, name))
		vec_add(a, names, arena_dup(a, name));
}

struct vec members_gateways(struct arena *a, const struct json *api)
{
	struct vec names = { 0 };

	name_add(a, &names, json_str(json_path(api, "spec", "sharedGateway", NULL)));
	json_foreach (name, json_path(api, "status", "sharedGateways", NULL))
		name_add(a, &names, json_str(name));
	return names;
}

uint64_t members_part(struct arena *a, const struct json *api)
{
	const struct vec gateways = members_gateways(a, api);
	uint64_t identity;
	uint64_t part = 0;

	if (gateways.n == 0 || meta_deleting(api))
		return 0;
	identity = collection_part(
		ref_of(api).name, meta_uid(api) ? collection_part(meta_uid(api), 0) : 0);
	vec_foreach (const char *, gateway, &gateways)
		part ^= collection_part(gateway, identity);
	return part;
}

struct json *members_json(struct arena *a, const struct vec *apis)
{
	struct json *items = json_array(a);
	uint64_t version = 0;

	vec_foreach (const struct object *, api, apis) {
		const struct vec gateways = members_gateways(a, api->json);
		const uint64_t part = members_part(a, api->json);

		if (part == 0)
			continue;
		version ^= part;
		json_add(items, json_format(a, "{'name':%s,'uid':%s,'created':%j,'gateways':%j}",
					api->ref.name, meta_uid(api->json),
					json_path(api->json, "metadata", "creationTimestamp", NULL),
					json_of_texts(a, &gateways)));
	}
	if (json_len(items) == 0)
		return NULL;
	return json_format(a, "{'metadata':{'resourceVersion':%s},'items':%j}",
		arena_printf(a, "%" PRIu64, version), items);
}
