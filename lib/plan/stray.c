#include "lib/plan/stray.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/world.h"

/* "<root's kind>/<root's namespace>/<root's name>/<own kind>/<own name>" */
#define ANNOTATION_RECORDED_BY "apim.wso2.com/recorded-by"

void stray_annotate(struct arena *a, struct json *body, struct ref root)
{
	const struct ref own = ref_of(body);

	json_set_str(a, json_sub(a, json_sub(a, body, "metadata"), "annotations"),
		ANNOTATION_RECORDED_BY,
		arena_printf(a, "%s/%s/%s/%s/%s", kind_info(root.kind)->kind, root.ns, root.name,
			kind_info(own.kind)->kind, own.name));
}

/* Returns the text before the next slash, and moves *text behind that slash. */
static const char *segment_take(struct arena *a, const char **text)
{
	const size_t n = strcspn(*text, "/");
	const char *segment = arena_dupn(a, *text, n);

	*text += n + ((*text)[n] == '/');
	return segment;
}

struct ref stray_root(
	struct arena *a, enum kind kind, const struct json *object, const char *system_ns)
{
	const char *text = meta_annotation(object, ANNOTATION_RECORDED_BY);
	const struct ref none = { KIND_NONE, NULL, NULL };
	struct ref root;

	if (!text)
		return none;
	const struct ref own = ref_of(object);

	root.kind = kind_by_name(segment_take(a, &text));
	root.ns = segment_take(a, &text);
	root.name = segment_take(a, &text);
	if (!kind_is_ours(root.kind) || kind_by_name(segment_take(a, &text)) != kind ||
		!str_eq(text, own.name))
		return none;
	return str_eq(own.ns, root.ns) || str_eq(own.ns, system_ns) ? root : none;
}

void stray_record(struct world *w, const struct json *object)
{
	if (!ref_eq(stray_root(w->arena, ref_of(object).kind, object, w->system_ns), w->root_ref))
		return;
	if (str_eq(json_get_str(meta_controller(object), "uid"), meta_uid(w->root)) ||
		object_is_orphan_of(object, w->root_ref))
		child_record(w, object);
}
