#include "lib/json/edit.h"

#include "lib/json/json.h"
#include "lib/json/node.h"

void json_detach(struct json *parent, struct json *child)
{
	(void)cJSON_DetachItemViaPointer(raw(parent), raw(child));
}

void json_replace(struct json *parent, struct json *child, struct json *fresh)
{
	raw(fresh)->string = raw(child)->string;
	if (!cJSON_ReplaceItemViaPointer(raw(parent), raw(child), raw(fresh)))
		abort();
}

void json_share_str(
	struct arena *a, struct json *object, const char *key, const struct json *string)
{
	struct json *shared = json_is_str(string) ? json_string(a, "") : NULL;

	if (shared)
		raw(shared)->valuestring = raw_const(string)->valuestring;
	json_set(a, object, key, shared);
}
