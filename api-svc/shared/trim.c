#include "api-svc/shared/trim.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/json/json.h"

/* A user or consumer in the packed policy. Users can have several entries with one name. */
struct caller {
	size_t bytes; /* that its entries may take */
	const struct json *keys;
};

struct trimming {
	struct arena *arena;
	size_t spare_bytes;
	bool has_trimmed;
};

static size_t text_bytes(struct arena *a, const struct json *v)
{
	return v ? strlen(json_text(a, v)) + strlen(",") : 0;
}

static size_t credentials_bytes(struct arena *a, const struct json *policy)
{
	return text_bytes(a, json_get(policy, "entries")) +
	       text_bytes(a, json_get(policy, "consumers"));
}

static struct map callers_index(struct arena *a, const struct json *list, const char *name_field)
{
	struct map callers = { 0 };

	json_foreach (entry, list) {
		const struct span name = span_of(json_get_str(entry, name_field));
		struct caller *c = map_get(&callers, name);

		if (!c) {
			c = arena_alloc(a, sizeof(*c));
			map_set(a, &callers, name, c);
		}
		c->bytes += text_bytes(a, entry);
		c->keys = json_get(entry, "keySha256");
	}
	return callers;
}

static bool room_take(struct trimming *t, struct caller *c, const struct json *entry)
{
	const size_t bytes = text_bytes(t->arena, entry);
	const size_t own = bytes < c->bytes ? bytes : c->bytes;

	if (bytes - own > t->spare_bytes)
		return false;
	c->bytes -= own;
	t->spare_bytes -= bytes - own;
	return true;
}

/* Returns as much of a known caller's entry as fits, or NULL. */
static struct json *entry_trim(struct trimming *t, struct caller *c, const struct json *wanted)
{
	struct json *entry = json_dup(t->arena, wanted);

	if (room_take(t, c, entry))
		return entry;
	struct json *keys = json_array(t->arena);

	json_foreach (key, json_get(wanted, "keySha256"))
		if (json_has_str(c->keys, json_str(key)))
			json_add_str(t->arena, keys, json_str(key));
	json_set(t->arena, entry, "keySha256", keys);
	return json_first(keys) && room_take(t, c, entry) ? entry : NULL;
}

static void list_trim(struct trimming *t, struct json *policy, const struct json *packed,
	const char *list, const char *name_field)
{
	const struct map callers = callers_index(t->arena, json_get(packed, list), name_field);
	const struct json *wanted = json_get(policy, list);
	struct json *kept = json_array(t->arena);

	if (!json_first(wanted))
		return;
	json_foreach (entry, wanted) {
		struct caller *c = map_get(&callers, span_of(json_get_str(entry, name_field)));
		struct json *trimmed = c ? entry_trim(t, c, entry) : NULL;

		if (trimmed)
			json_add(kept, trimmed);
	}
	/* Pods would reject a file without entries, and keep admitting its former callers. */
	if (!json_first(kept))
		json_add(kept, json_dup(t->arena, json_first(wanted)));
	t->has_trimmed |= !json_equal(kept, wanted);
	json_set(t->arena, policy, list, kept);
}

const char *trim_additions(
	struct arena *a, const char *wanted, const char *packed, size_t spare_bytes)
{
	struct trimming t = { .arena = a, .spare_bytes = spare_bytes };
	struct err ignored;
	struct json *policy = json_parse(a, wanted, strlen(wanted), &ignored);
	const struct json *before = json_parse(a, packed, strlen(packed), &ignored);

	if (!policy)
		return NULL;
	if (credentials_bytes(a, policy) <= credentials_bytes(a, before))
		return wanted;
	list_trim(&t, policy, before, "entries", "username");
	list_trim(&t, policy, before, "consumers", "name");
	return t.has_trimmed ? json_canonical(a, policy) : wanted;
}
