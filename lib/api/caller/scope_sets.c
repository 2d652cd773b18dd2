#include "lib/api/caller/scope_sets.h"

#include <string.h>

#include "lib/api/caller/consumers.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static void text_add(struct arena *a, struct scope_sets *sets, const char *text)
{
	if (map_get(&sets->known, span_of(text)))
		return;
	char *copy = arena_dup(a, text);

	map_set(a, &sets->known, span_of(copy), copy);
	vec_add(a, &sets->texts, copy);
}

void scope_sets_add_user(struct arena *a, struct scope_sets *sets, const char *scopes)
{
	char *text = arena_printf(a, " %s ", scopes ? scopes : "");

	for (char *c = text; (c = strpbrk(c, ",\r\n"));)
		*c = ' ';
	text_add(a, sets, text);
}

void scope_sets_add_consumers(struct arena *a, struct scope_sets *sets, const struct json *list)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	json_foreach (consumer, list) {
		struct str text;

		str_init(&text, scratch, CONSUMERS_MAX_BYTES);
		str_addc(&text, ' ');
		json_foreach (scope, json_get(consumer, "scopes"))
			if (json_is_str(scope))
				str_addf(&text, "%s ", json_str(scope));
		text_add(a, sets, text.ptr);
	}
}

static bool text_has_scope(const char *text, const char *scope)
{
	for (const char *at = text + 1; (at = strstr(at, scope)); at++)
		if (at[-1] == ' ' && at[strlen(scope)] == ' ')
			return true;
	return false;
}

bool scope_sets_suffice(
	const struct scope_sets *sets, const char *const *scopes, size_t n, bool needs_all)
{
	vec_foreach (const char *, text, &sets->texts) {
		size_t n_present = 0;

		for (size_t i = 0; i < n; i++)
			n_present += text_has_scope(text, scopes[i]);
		if (needs_all ? n_present == n : n_present > 0)
			return true;
	}
	return false;
}
