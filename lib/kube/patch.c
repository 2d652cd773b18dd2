#include "lib/kube/patch.h"

#include "lib/api/object.h"
#include "lib/json/json.h"

/* Appends an operation that sets a member, whether it exists or not. NULL empties the member. */
static void patch_set(
	struct arena *a, struct json *patch, const char *path, const struct json *value)
{
	json_add(patch, json_format(a, "{'op':'add','path':%s,'value':%j}", path,
				value ? value : json_object(a)));
}

/* Starts a patch that conflicts unless the stored object has this object's resourceVersion. */
static struct json *patch_begin(struct arena *a, const struct json *object)
{
	struct json *patch = json_array(a);

	patch_set(a, patch, "/metadata/resourceVersion",
		json_path(object, "metadata", "resourceVersion", NULL));
	return patch;
}

struct json *patch_replace_contents(struct arena *a, const struct json *next)
{
	const struct json *meta = json_get(next, "metadata");
	const enum kind kind = ref_of(next).kind;
	struct json *patch = patch_begin(a, next);

	patch_set(a, patch, "/metadata/labels", json_get(meta, "labels"));
	patch_set(a, patch, "/metadata/annotations", json_get(meta, "annotations"));
	if (kind == KIND_CONFIG_MAP)
		patch_set(a, patch, "/binaryData", json_get(next, "binaryData"));
	if (kind == KIND_CONFIG_MAP || kind == KIND_SECRET)
		patch_set(a, patch, "/data", json_get(next, "data"));
	else
		patch_set(a, patch, "/spec", json_get(next, "spec"));
	return patch;
}

struct json *patch_release_fields(struct arena *a, const struct json *live, const char *manager)
{
	struct json *patch = patch_begin(a, live);

	/* One entry has to remain, here for a label that need not exist. Without any, the next
	 * apply would give all fields to a manager named before-first-apply. */
	patch_set(a, patch, "/metadata/managedFields",
		json_format(a,
			"[{'manager':%s,'operation':'Apply','apiVersion':%s,'fieldsType':'FieldsV1',"
			"'fieldsV1':{'f:metadata':{'f:labels':{'f:app.kubernetes.io/managed-by':{}}}}}]",
			manager, json_get_str(live, "apiVersion")));
	return patch;
}
