#include "portal/core/portal.h"

#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/identity.h"
#include "portal/core/indexer.h"

static const char *settings_group(const struct json *config_map)
{
	const char *name = ref_of(config_map).name;

	if (str_starts(name, PORTAL_REVOKED_PREFIX))
		return PORTAL_REVOKED_PREFIX;
	if (str_starts(name, PORTAL_STATUS_PREFIX))
		return PORTAL_STATUS_PREFIX;
	if (str_starts(name, SUSPENSION_PREFIX))
		return SUSPENSION_PREFIX;
	return str_eq(name, MARKS_CONFIG_MAP) ? MARKS_CONFIG_MAP : identity_group(config_map);
}

/* Tags a user's binding (people/binding.h) with its address in lower case. */
static struct vec settings_tags(struct arena *a, const struct json *config_map)
{
	const char *address = json_get_str(json_get(config_map, "data"), "email");
	struct vec tags = { 0 };

	if (!str_empty(address))
		vec_add(a, &tags, str_lower(a, address));
	return tags;
}

void portal_init(struct portal *p, const char *ns, const char *system_ns, const char *url)
{
	*p = (struct portal){ .ns = ns, .system_ns = system_ns, .url = url };
	p->deleted_applications = indexer_new((struct indexer_options){ .group = NULL });
	p->applications = indexer_new((struct indexer_options){ .group = application_owner,
		.tags = application_tags,
		.removed = p->deleted_applications });
	p->portal_apis = indexer_new((struct indexer_options){ .leave_out = "document" });
	p->apis = indexer_new((struct indexer_options){ .group = NULL });
	p->settings = indexer_new(
		(struct indexer_options){ .group = settings_group, .tags = settings_tags });
	p->secrets = indexer_new((struct indexer_options){ .group = NULL });
	p->catalog = catalog_new(p->portal_apis, p->settings, p->ns);
	p->arena = arena_new();
}

void portal_fini(struct portal *p)
{
	arena_free(p->arena);
	catalog_free(p->catalog);
	indexer_free(p->applications);
	indexer_free(p->deleted_applications);
	indexer_free(p->portal_apis);
	indexer_free(p->apis);
	indexer_free(p->settings);
	indexer_free(p->secrets);
}

struct indexer *portal_indexer(const struct portal *p, enum kind kind)
{
	switch ((int)kind) {
	case KIND_PORTAL_APPLICATION:
		return p->applications;
	case KIND_PORTAL_API:
		return p->portal_apis;
	case KIND_API:
		return p->apis;
	case KIND_CONFIG_MAP:
		return p->settings;
	case KIND_SECRET:
		return p->secrets;
	default:
		return NULL;
	}
}

void portal_cache_object(struct portal *p, struct ref ref, const struct json *object)
{
	struct indexer *x = portal_indexer(p, ref.kind);
	const bool is_from_any_namespace = ref.kind != KIND_CONFIG_MAP && ref.kind != KIND_SECRET;

	/* ConfigMaps and Secrets are cached only for the portal's own namespace. */
	if (!x || (!is_from_any_namespace && !str_eq(ref.ns, p->ns)))
		return;
	if (object)
		indexer_put(x, object);
	else
		indexer_remove(x, ref.ns, ref.name);
}
