#include "lib/json/merge.h"

#include "lib/json/json.h"

struct json *json_merge_patch(struct arena *a, const struct json *target, const struct json *patch)
{
	struct json *merged;

	if (!json_is_object(patch))
		return json_dup(a, patch);
	merged = json_is_object(target) ? json_dup(a, target) : json_object(a);
	json_foreach (member, patch) {
		const char *key = json_key(member);

		if (json_is_null(member))
			json_remove(merged, key);
		else
			json_set(
				a, merged, key, json_merge_patch(a, json_get(target, key), member));
	}
	return merged;
}
