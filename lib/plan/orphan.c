#include "lib/plan/orphan.h"

#include <string.h>

#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define OWN_PREFIX "apim.wso2.com/"
#define ANNOTATION_KEYS OWN_PREFIX "applied-annotations" /* a JSON list of keys */

enum {
	MAX_LABEL = 63,
};

bool object_is_orphan(const struct json *object)
{
	return meta_label(object, LABEL_OWNER_KIND) && !meta_controller(object);
}

bool object_is_orphan_of(const struct json *object, struct ref owner)
{
	/* A name that is too long for a label appears only in the name of the child. */
	const char *label = strlen(owner.name) <= MAX_LABEL ? owner.name : NULL;

	return object_is_orphan(object) && str_eq(ref_of(object).ns, owner.ns) &&
	       str_eq(meta_label(object, LABEL_OWNER_KIND), kind_info(owner.kind)->token) &&
	       str_eq(meta_label(object, LABEL_OWNER), label);
}

bool object_is_child_of(const struct json *object, struct ref owner)
{
	const struct json *controller = meta_controller(object);

	return kind_by_name(json_get_str(controller, "kind")) == owner.kind &&
	       str_eq(json_get_str(controller, "name"), owner.name);
}

void child_record(struct world *w, const struct json *object)
{
	const struct ref ref = ref_of(object);
	struct arena *a = w->arena;
	struct child recorded;

	if (world_child(w, ref.kind, ref.name, &recorded))
		return;
	struct json *root = json_dup(a, w->root);
	const struct json *before = json_path(root, "status", "children", NULL);
	struct json *children = before ? json_dup(a, before) : json_array(a);

	json_add(children,
		json_format(a, "{'kind':%s,'name':%s,'version':%s,'state':%s,'applied':''}",
			kind_info(ref.kind)->kind, ref.name, child_version(a, ref.kind, object),
			child_state(a, ref.kind, object)));
	json_set(a, json_sub(a, root, "status"), "children", children);
	w->root = root;
}

void orphan_record(struct world *w, const struct json *object)
{
	if (w->root && object_is_orphan_of(object, w->root_ref))
		child_record(w, object);
}

/* ---- the replacement ---- */

/* The annotations of these two kinds are routing rules, such as rewrites and mirrors. */
static bool adoption_keeps_annotations(enum kind kind)
{
	return kind != KIND_INGRESS && kind != KIND_ROUTE;
}

void orphan_list_annotations(struct arena *a, struct json *body)
{
	struct json *annotations = json_sub(a, json_sub(a, body, "metadata"), "annotations");
	struct json *keys = json_array(a);

	json_foreach (entry, annotations)
		if (!str_starts(json_key(entry), OWN_PREFIX))
			json_add_str(a, keys, json_key(entry));
	if (json_len(keys) > 0 && adoption_keeps_annotations(ref_of(body).kind))
		json_set_str(a, annotations, ANNOTATION_KEYS, json_text(a, keys));
}

/* Returns the keys (const char *) that orphan_list_annotations has stored. */
static struct vec applied_annotations(struct arena *a, const struct json *orphan)
{
	const char *text = meta_annotation(orphan, ANNOTATION_KEYS);
	struct err ignored;

	return json_texts(a, text ? json_parse(a, text, strlen(text), &ignored) : NULL);
}

static void member_keep(struct arena *a, struct json *to, const struct json *member)
{
	if (member && !json_get(to, json_key(member)))
		json_set(a, to, json_key(member), json_dup(a, member));
}

/* Keeps the labels or annotations of other controllers and tools. */
static void metadata_keep(struct arena *a, struct json *next, const struct json *orphan,
	const char *map, struct vec own_keys)
{
	json_foreach (entry, json_path(orphan, "metadata", map, NULL))
		if (!str_starts(json_key(entry), OWN_PREFIX) &&
			!vec_has_str(&own_keys, json_key(entry)))
			member_keep(a, json_sub(a, json_sub(a, next, "metadata"), map), entry);
}

/* Keeps a Service's addresses, and the restriction of who may reach them. The API server itself
 * keeps the cluster IPs and node ports that an update omits. */
static void addresses_keep(struct arena *a, struct json *spec, const struct json *orphan_spec)
{
	member_keep(a, spec, json_get(orphan_spec, "externalIPs"));
	if (!str_eq(json_get_str(spec, "type"), "LoadBalancer"))
		return;
	member_keep(a, spec, json_get(orphan_spec, "loadBalancerIP"));
	member_keep(a, spec, json_get(orphan_spec, "loadBalancerClass"));
	member_keep(a, spec, json_get(orphan_spec, "loadBalancerSourceRanges"));
}

struct json *orphan_replacement(
	struct arena *a, const struct json *orphan, const struct json *wanted)
{
	const enum kind kind = ref_of(wanted).kind;
	struct json *next = json_dup(a, wanted);

	metadata_keep(a, next, orphan, "labels", (struct vec){ 0 });
	if (adoption_keeps_annotations(kind))
		metadata_keep(a, next, orphan, "annotations", applied_annotations(a, orphan));
	if (kind == KIND_SERVICE)
		addresses_keep(a, json_sub(a, next, "spec"), json_get(orphan, "spec"));
	return next;
}
