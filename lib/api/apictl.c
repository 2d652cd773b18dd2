#include "lib/api/apictl.h"

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

char *apictl_document_name(struct arena *a, const char *api, size_t i, size_t n)
{
	return n == 1 ? arena_printf(a, "%s-swagger", api)
		      : arena_printf(a, "%s-%zu-swagger", api, i + 1);
}

bool apictl_created(const struct json *config_map)
{
	return str_eq(meta_annotation(config_map, ANNOTATION_CREATED_BY), APICTL);
}

bool apictl_api_names(const struct json *api, const char *config_map)
{
	const struct json *definition = json_path(api, "spec", "definition", NULL);

	return str_eq(json_get_str(definition, "configmapName"), config_map) ||
	       json_has_str(json_get(definition, "swaggerConfigmapNames"), config_map) ||
	       json_has_str(json_get(definition, "overlays"), config_map) ||
	       json_has_str(json_get(definition, "hooks"), config_map);
}
