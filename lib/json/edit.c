#include "lib/json/edit.h"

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
