#include "lib/conf/read.h"

#include "lib/base/str.h"
#include "lib/json/json.h"

const char *conf_text(const struct conf_read *r, enum conf_object o, const char *key)
{
	const char *text = json_str(json_path(r->in->objects[o], "data", key, NULL));

	return str_empty(text) ? NULL : text;
}

const char *conf_yaml(const struct conf_read *r, enum conf_object o, const char *key)
{
	const char *text = conf_text(r, o, key);
	const char *at = text;

	while (at && *at) {
		at += strspn(at, " \t\r\n");
		if (*at != '#')
			return *at ? text : NULL;
		at += strcspn(at, "\n");
	}
	return NULL;
}
