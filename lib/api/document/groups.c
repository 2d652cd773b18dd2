#include "lib/api/document/groups.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static struct json *names_split(struct arena *a, const char *text)
{
	struct json *list = json_array(a);
	char *rest = arena_dup(a, text);

	for (char *name; (name = strsep(&rest, ","));) {
		size_t n;

		name += strspn(name, " ");
		n = strlen(name);
		while (n > 0 && name[n - 1] == ' ')
			n--;
		if (n > 0)
			json_add_str(a, list, arena_dupn(a, name, n));
	}
	return list;
}

struct json *groups_parse(struct arena *a, const struct json *v)
{
	if (json_is_str(v))
		return names_split(a, json_str(v));
	if (!json_is_array(v))
		return NULL;
	json_foreach (name, v)
		if (str_empty(json_str(name)))
			return NULL;
	return json_dup(a, v);
}

static bool groups_include(const struct json *all, const struct json *some)
{
	json_foreach (group, some)
		if (!json_has_str(all, json_str(group)))
			return false;
	return true;
}

bool groups_are_equal(const struct json *x, const struct json *y)
{
	return groups_include(x, y) && groups_include(y, x);
}
