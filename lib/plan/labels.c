#include "lib/plan/labels.h"

#include "lib/api/object.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

void labels_inherit(
	struct arena *a, const struct vec *keys, const struct json *from, struct json *to)
{
	vec_foreach (const char *, key, keys)
		if (meta_label(from, key) && !meta_label(to, key))
			json_set_str(a, json_sub(a, json_sub(a, to, "metadata"), "labels"), key,
				meta_label(from, key));
}
