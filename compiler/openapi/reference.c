#include "compiler/openapi/reference.h"

#include "compiler/openapi/reader.h"
#include "lib/base/arena.h"
#include "lib/base/integer.h"
#include "lib/base/map.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

enum {
	MAX_SEARCHED = 16, /* a larger object gets an index */
	MAX_REFS = 10,	   /* one behind the other */
};

/* "~1" → "/", "~0" → "~" (RFC 6901). */
static char *pointer_token(struct arena *a, const char *at, size_t n)
{
	char *out = arena_alloc(a, n + 1);
	size_t k = 0;

	for (size_t i = 0; i < n; i++) {
		if (at[i] == '~' && i + 1 < n && (at[i + 1] == '0' || at[i + 1] == '1'))
			out[k++] = at[++i] == '1' ? '/' : '~';
		else
			out[k++] = at[i];
	}
	return out;
}

const struct json *reference_child(const struct json *v, const char *token)
{
	int64_t index = 0;

	if (!json_is_array(v))
		return json_get(v, token);
	if (!integer_parse(span_of(token), 0, INT32_MAX, &index))
		return NULL;
	return json_at(v, (size_t)index);
}

/* json_get is linear, and a document may have thousands of components. */
const struct json *reference_member(
	struct arena *a, struct map *index, const struct json *v, const char *token)
{
	const uintptr_t address = (uintptr_t)v;
	struct map *members;

	if (!json_is_object(v) || !json_at(v, MAX_SEARCHED))
		return reference_child(v, token);
	members = map_get(index, MAP_KEY(address));
	if (!members) {
		members = arena_alloc(a, sizeof(*members));
		json_foreach (m, v)
			map_set(a, members, span_of(json_key(m)), (void *)(uintptr_t)m);
		map_set(a, index, MAP_KEY(address), members);
	}
	return map_get(members, span_of(token));
}

struct vec reference_tokens(struct arena *a, const char *fragment)
{
	struct vec tokens = { 0 };

	for (const char *at = percent_decode_string(a, fragment); *at;) {
		size_t n = strcspn(++at, "/");

		vec_add(a, &tokens, pointer_token(a, at, n));
		at += n;
	}
	return tokens;
}

struct reference_index {
	struct arena *a;    /* a copy of the reader may have an arena that is freed sooner */
	struct map members; /* for reference_member */
	struct map targets; /* const struct json *, by the text of the reference */
};

static struct reference_index *index_of(struct reader *r)
{
	if (!r->index) {
		r->index = arena_alloc(r->a, sizeof(*r->index));
		r->index->a = r->a;
	}
	return r->index;
}

const struct json *reference_get(struct reader *r, const struct json *object, const char *key)
{
	struct reference_index *index = index_of(r);

	return json_is_object(object) ? reference_member(index->a, &index->members, object, key)
				      : NULL;
}

const struct json *reference_target(struct reader *r, const char *ref)
{
	struct reference_index *index = index_of(r);
	const struct json *v;
	struct vec tokens;

	if (!str_starts(ref, "#/"))
		return NULL;
	v = map_get(&index->targets, span_of(ref));
	if (v)
		return v;
	v = r->root;
	tokens = reference_tokens(r->a, ref + 1);
	vec_foreach (const char *, token, &tokens)
		v = reference_member(index->a, &index->members, v, token);
	if (v)
		map_set(index->a, &index->targets, span_of(ref), (void *)(uintptr_t)v);
	return v;
}

const struct json *reference_followed(struct reader *r, const struct json *v)
{
	for (int i = 0; json_is_object(v); i++) {
		const char *ref = json_str(reference_get(r, v, "$ref"));

		if (!ref)
			return v;
		v = i < MAX_REFS ? reference_target(r, ref) : NULL;
	}
	return NULL;
}

const char *reference_to_member(struct arena *a, const char *object, const char *name)
{
	struct str s;

	str_init(&s, a, strlen(object) + 3 * strlen(name) + 2);
	str_addf(&s, "%s/", object);
	for (; *name; name++)
		if (*name == '~' || *name == '/' || *name == '%')
			str_add(&s, *name == '~' ? "~0" : *name == '/' ? "~1" : "%25");
		else
			str_addc(&s, *name);
	return s.ptr;
}

const char *reference_file(struct arena *a, const char *ref)
{
	if (ref[strcspn(ref, ":/#")] == ':' || str_starts(ref, "//"))
		return NULL;
	return percent_decode_string(a, arena_dupn(a, ref, strcspn(ref, "#")));
}

const char *reference_remedy(struct arena *a, const char *ref)
{
	const char *file = reference_file(a, ref);

	if (!file)
		return "a URL is never fetched; save the file beside the document, and refer to that";
	return *file ? "there is no such file; put it beside the document, or into its ConfigMap"
		     : "correct the $ref";
}
