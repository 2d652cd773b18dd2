/* Works like a mark-and-sweep collector. The first pass marks the components that hidden operations
 * refer to, and the second those that the rest of the document refers to. The document is then
 * copied without the parts that have only the first mark. */
#include "lib/api/document/hidden.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

/* A hidden operation or path, or a component. It is removed from the published document if
 * is_hidden is set and is_used is not. */
struct part {
	const struct json *at; /* its value in the document */
	/* Such as "#/components/schemas/Order"; NULL unless it is a component. */
	const char *pointer;
	bool is_hidden; /* it is hidden, or a hidden part refers to it */
	bool is_used;	/* a visible part refers to it */
};

struct filter {
	struct arena *a;
	struct vec by_address; /* all parts (struct part *), sorted by `at` */
	struct vec by_pointer; /* only the components, sorted by `pointer` */
};

static int addresses_compare(const void *x, const void *y)
{
	const uintptr_t a = (uintptr_t)(*(const struct part *const *)x)->at;
	const uintptr_t b = (uintptr_t)(*(const struct part *const *)y)->at;

	return (a > b) - (a < b);
}

static int pointers_compare(const void *x, const void *y)
{
	return strcmp((*(const struct part *const *)x)->pointer,
		(*(const struct part *const *)y)->pointer);
}

static struct part *part_find(
	const struct vec *parts, struct part wanted, int (*compare)(const void *, const void *))
{
	const struct part *key = &wanted;
	struct part *const *found =
		parts->n > 0 ? bsearch(&key, parts->at, parts->n, sizeof(void *), compare) : NULL;

	return found ? *found : NULL;
}

static struct part *part_add(struct filter *f, const struct json *at)
{
	struct part *p = arena_alloc(f->a, sizeof(*p));

	p->at = at;
	vec_add(f->a, &f->by_address, p);
	return p;
}

static void components_add(struct filter *f, const char *prefix, const struct json *section)
{
	if (!json_is_object(section))
		return;
	json_foreach (v, section) {
		struct part *p = part_add(f, v);

		p->pointer = arena_printf(f->a, "%s/%s/%s", prefix, json_key(section), json_key(v));
		vec_add(f->a, &f->by_pointer, p);
	}
}

/* Returns the component that a `$ref` or a discriminator's mapping points to, or into. */
static struct part *component_find(const struct filter *f, const char *text)
{
	char *pointer = text && str_starts(text, "#/") ? arena_dup(f->a, text) : NULL;
	struct part *p = NULL;

	if (!pointer)
		return NULL;
	/* Cut segments off the pointer's end until it names a component. For example,
	 * "#/definitions/Order/properties/id" leads to "#/definitions/Order". */
	for (char *end = strchr(pointer, '\0'); end && !p; end = strrchr(pointer, '/')) {
		*end = '\0';
		p = part_find(
			&f->by_pointer, (struct part){ .pointer = pointer }, pointers_compare);
	}
	return p;
}

static bool part_is_left_out(const struct filter *f, const struct json *v)
{
	const struct part *p =
		part_find(&f->by_address, (struct part){ .at = v }, addresses_compare);

	return p && p->is_hidden && !p->is_used;
}

/* Marks the components that v refers to, and queues those that were not marked before. */
static void references_mark(struct filter *f, const struct json *v, bool as_used, struct vec *queue)
{
	struct part *p = component_find(f, json_str(v));

	if (p) {
		bool *mark = as_used ? &p->is_used : &p->is_hidden;

		if (!*mark) {
			*mark = true;
			vec_add(f->a, queue, (void *)(uintptr_t)p->at);
		}
	}
	/* A reference from a part that is left out does not count as a use. */
	json_foreach (child, v)
		if (!as_used || !part_is_left_out(f, child))
			references_mark(f, child, as_used, queue);
}

/* Marks all components that can be reached from a value, either as used or as hidden. */
static void closure_mark(struct filter *f, const struct json *from, bool as_used)
{
	struct vec queue = { 0 };

	references_mark(f, from, as_used, &queue);
	/* The queue grows during this loop, until no unmarked component is found. */
	vec_foreach (const struct json *, v, &queue)
		references_mark(f, v, as_used, &queue);
}

static struct json *value_copy(const struct filter *f, const struct json *v)
{
	struct json *copy;

	if (!json_is_object(v))
		return json_dup(f->a, v);
	copy = json_object(f->a);
	json_foreach (m, v)
		if (!part_is_left_out(f, m))
			json_append(f->a, copy, json_key(m), value_copy(f, m));
	return copy;
}

/* Adds the tags of v, and of the values up to `depth` levels below it, as keys of `names`. */
static void tags_collect(struct arena *a, const struct json *v, int depth, struct json *names)
{
	json_foreach (tag, json_get(v, "tags"))
		if (json_is_str(tag))
			json_set_bool(a, names, json_str(tag), true);
	if (depth <= 0)
		return;
	json_foreach (child, v)
		tags_collect(a, child, depth - 1, names);
}

/* Removes the top-level tags that only hidden operations use. */
static void tags_filter(struct arena *a, const struct vec *hidden, struct json *root)
{
	struct json *of_hidden = json_object(a), *used = json_object(a), *kept = json_array(a);

	vec_foreach (const struct json *, v, hidden)
		tags_collect(a, v, 0, of_hidden);
	/* Operations are two levels down, at paths.<path>.<method>. */
	tags_collect(a, json_get(root, "paths"), 2, used);
	json_foreach (tag, json_get(root, "tags")) {
		const char *name = json_get_str(tag, "name");

		if (!name || !json_get(of_hidden, name) || json_get(used, name))
			json_add(kept, json_dup(a, tag));
	}
	json_set(a, root, "tags", json_len(kept) > 0 ? kept : NULL);
}

const struct json *hidden_remove(struct arena *a, const struct json *root, const struct vec *hidden)
{
	static const char *const swagger_sections[] = { "definitions", "parameters", "responses" };
	const struct json *components = json_get(root, "components");
	struct filter f = { .a = a };
	struct json *copy;

	if (hidden->n == 0)
		return root;
	vec_foreach (const struct json *, v, hidden)
		part_add(&f, v)->is_hidden = true;
	if (json_is_object(components))
		json_foreach (section, components)
			components_add(&f, "#/components", section);
	for (size_t i = 0; i < ARRAY_LEN(swagger_sections); i++)
		components_add(&f, "#", json_get(root, swagger_sections[i]));
	qsort(f.by_address.at, f.by_address.n, sizeof(void *), addresses_compare);
	if (f.by_pointer.n > 1)
		qsort(f.by_pointer.at, f.by_pointer.n, sizeof(void *), pointers_compare);
	vec_foreach (const struct json *, v, hidden)
		closure_mark(&f, v, false);
	closure_mark(&f, root, true);
	copy = value_copy(&f, root);
	tags_filter(a, hidden, copy);
	return copy;
}
