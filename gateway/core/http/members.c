#include "gateway/core/http/members.h"

#include "gateway/core/contract/contract.h"
#include "gateway/core/http/segment.h"
#include "gateway/core/http/target.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"

/* A trie over decoded segments. */
struct member_table {
	struct map children; /* struct member_table * */
	void *member;	     /* claims all paths from here on; may be NULL */
};

static bool path_contains(const char *outer, const char *inner)
{
	const size_t n = strcmp(outer, "/") == 0 ? 0 : strlen(outer);

	return strncasecmp(outer, inner, n) == 0 && (inner[n] == '\0' || inner[n] == '/');
}

bool base_paths_overlap(const char *x, const char *y)
{
	return path_contains(x, y) || path_contains(y, x);
}

static struct vec claims_list(struct arena *a, const struct contract *c)
{
	struct vec claims = { 0 };

	for (size_t i = 0; i < c->n_apis; i++) {
		const char *base_path = c->apis[i].base_path;

		vec_add(a, &claims, arena_dup(a, base_path));
		if (c->apis[i].mcp)
			vec_add(a, &claims, arena_printf(a, MCP_METADATA_PATH "%s", base_path));
	}
	return claims;
}

const char *contract_find_overlap(
	struct arena *a, const struct contract *c, const struct contract *other)
{
	const struct vec wanted = claims_list(a, c);
	const struct vec taken = claims_list(a, other);

	vec_foreach (const char *, x, &wanted)
		vec_foreach (const char *, y, &taken)
			if (base_paths_overlap(x, y))
				return x;
	return NULL;
}

struct member_table *member_table_new(struct arena *a)
{
	return arena_alloc(a, sizeof(struct member_table));
}

void member_table_add_path(struct arena *a, struct member_table *t, struct span path, void *member)
{
	while (path.n > 1) {
		const struct span segment = segment_cut(&path);
		struct member_table *child = map_get(&t->children, segment);

		if (!child) {
			child = member_table_new(a);
			map_set(a, &t->children, segment, child);
		}
		t = child;
	}
	t->member = member;
}

void member_table_add(
	struct arena *a, struct member_table *t, const struct contract *c, void *member)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct vec claims = claims_list(tmp, c);

	vec_foreach (const char *, path, &claims)
		member_table_add_path(a, t, span_of(path), member);
}

/* The rest of the path is not examined, so that its faults get the member's format of errors. */
void *member_table_find(struct arena *a, const struct member_table *t, struct span target)
{
	struct span path;

	if (target.n == 0 || target.at[0] != '/')
		return NULL;
	path = span_before(target, '?');
	if (span_is(path, "/health") || span_is(path, "/health/"))
		return NULL;
	while (t && !t->member && path.n > 0)
		t = map_get(&t->children, segment_cut_decoded(a, &path));
	return t ? t->member : NULL;
}
