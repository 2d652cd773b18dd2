/* An action selects its targets with a JSONPath. It then removes them, or merges a value into each:
 * its `update`, or the part of the document that its `copy` selects. Actions edit a "draft", a
 * mutable copy of the document. Overlays come from users, so their time ("steps") and memory are
 * charged to a budget. */
#include "compiler/overlay/action.h"

#include "compiler/overlay/jsonpath.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/yaml/lines.h"

enum {
	BYTES_PER_VALUE = 130, /* the estimated memory of a value, without its texts */
	KEY_BYTES_PER_STEP = 64,
	STEPS_PER_SORTED_LINE = 2, /* the cost of yaml_lines_finish for each value */
};

/* The source of copied values, which keep their file and line for diagnostics. */
struct origin {
	const char *file; /* if NULL, each value's file is taken from `lines` */
	const struct yaml_lines *lines;
};

/* An action while it is applied to a draft. */
struct change {
	const struct overlay_action *action;
	struct draft *draft;
	struct origin origin;
};

/* Casts away the const of a selected value, which is safe because it belongs to the draft. */
static struct json *writable(const struct json *v)
{
	return (struct json *)(uintptr_t)v;
}

static bool budget_is_left(const struct draft *d)
{
	return d->budget->steps >= 0 && d->budget->bytes >= 0;
}

static bool value_is_scalar(const struct json *v)
{
	return !json_is_object(v) && !json_is_array(v);
}

/* Makes a deep copy for the draft and charges it to the budget. Excessive depth exhausts the
 * budget. */
static struct json *value_copy(struct draft *d, struct origin from, const struct json *v, int depth)
{
	struct json *copy = json_is_object(v)  ? json_object(d->a)
			    : json_is_array(v) ? json_array(d->a)
					       : json_dup(d->a, v);

	d->n_values++;
	d->budget->bytes -=
		BYTES_PER_VALUE + (int64_t)(span_of(json_str(v)).n + 2 * span_of(json_key(v)).n);
	if (depth >= JSON_MAX_DEPTH && !value_is_scalar(v))
		d->budget->bytes = -1;
	for (const struct json *m = json_first(v); m && budget_is_left(d); m = json_next(m))
		if (json_is_object(v))
			json_append(d->a, copy, json_key(m), value_copy(d, from, m, depth + 1));
		else
			json_add(copy, value_copy(d, from, m, depth + 1));
	yaml_lines_add(
		d->lines, copy, from.file ? from.file : yaml_source(from.lines, v), from.lines, v);
	return copy;
}

void draft_init(struct draft *d, struct arena *a, const struct toolkit_document *from,
	struct overlay_budget *budget)
{
	*d = (struct draft){ .a = a, .budget = budget, .lines = yaml_lines_new(a) };
	d->root = value_copy(d, (struct origin){ .lines = from->lines }, from->root, 0);
}

/* ---- update and copy ---- */

static bool kinds_refuse(const struct change *c, const struct json *old, const struct json *v)
{
	struct place p = c->action->place;

	/* Report the line of v if it is part of the overlay, and otherwise that of the action. */
	if (!c->action->copy)
		p.at = v;
	return reader_refuse(c->action->overlay, "InvalidOverlay", p,
		"cannot merge the %s into the document's %s \"%.100s\"; correct the target, or remove that value in an earlier action",
		json_type_name(v), json_type_name(old), span_of(json_key(old)).at);
}

static bool value_merge(const struct change *c, struct jsonpath_node to, const struct json *v);

static void value_replace(const struct change *c, struct jsonpath_node to, const struct json *v)
{
	json_replace(writable(to.parent), writable(to.value),
		value_copy(c->draft, c->origin, v, to.depth));
}

/* Merges the member v into an object, and charges the linear search for its key to the budget. */
static bool member_merge(const struct change *c, struct jsonpath_node object, const struct json *v)
{
	const struct jsonpath_node to = { json_get(object.value, json_key(v)), object.value,
		object.depth + 1 };
	struct draft *d = c->draft;

	d->budget->steps -= (int64_t)((1 + json_len(object.value)) *
				      (1 + strlen(json_key(v)) / KEY_BYTES_PER_STEP));
	if (!to.value)
		json_append(d->a, writable(to.parent), json_key(v),
			value_copy(d, c->origin, v, to.depth));
	else if (json_is_object(v) == json_is_object(to.value) &&
		 json_is_array(v) == json_is_array(to.value))
		return value_merge(c, to, v);
	else if (c->action->may_change_kind && !json_is_null(v))
		value_replace(c, to, v);
	else
		return kinds_refuse(c, to.value, v);
	return true;
}

/* Merges v into a target as the Overlay Specification defines: arrays are appended to, objects are
 * merged recursively, and scalars are replaced. Returns false on an error or an exhausted
 * budget. */
static bool value_merge(const struct change *c, struct jsonpath_node to, const struct json *v)
{
	const bool is_list = json_is_array(v);

	if (json_is_array(to.value) && is_list) {
		for (const struct json *m = json_first(v); m && budget_is_left(c->draft);
			m = json_next(m))
			json_add(writable(to.value),
				value_copy(c->draft, c->origin, m, to.depth + 1));
	} else if (json_is_array(to.value)) {
		if (budget_is_left(c->draft))
			json_add(writable(to.value),
				value_copy(c->draft, c->origin, v, to.depth + 1));
	} else if (json_is_object(to.value) && json_is_object(v)) {
		json_foreach (m, v)
			if (!budget_is_left(c->draft) || !member_merge(c, to, m))
				return false;
	} else if (value_is_scalar(to.value) && value_is_scalar(v)) {
		value_replace(c, to, v);
	} else {
		return kinds_refuse(c, to.value, v);
	}
	return budget_is_left(c->draft);
}

/* Returns a snapshot of the value that `copy` selects, because the targets may lie inside the
 * original. Returns NULL unless exactly one value is selected. */
static const struct json *source_find(struct arena *scratch, struct change *c)
{
	struct draft *d = c->draft;
	const struct vec nodes =
		jsonpath_select(scratch, c->action->copy, d->root, &d->budget->steps);
	struct reader *r = c->action->overlay;
	struct draft source;

	if (nodes.n != 1) {
		if (budget_is_left(d))
			reader_refuse(r, "InvalidOverlay", place_get(r, c->action->place, "copy"),
				"selects %zu values, expected exactly one", nodes.n);
		return NULL;
	}
	/* The snapshot looks up each value's line, so the draft's lines must be sorted first. */
	d->budget->steps -= (int64_t)(STEPS_PER_SORTED_LINE * d->n_values);
	yaml_lines_finish(d->lines);
	draft_init(&source, scratch,
		&(struct toolkit_document){
			.root = ((const struct jsonpath_node *)nodes.at[0])->value,
			.lines = d->lines },
		d->budget);
	yaml_lines_finish(source.lines);
	c->origin = (struct origin){ .lines = source.lines };
	return source.root;
}

/* ---- actions ---- */

/* Removes duplicate targets and puts the deepest first, because a change may replace the values
 * below its target. */
static struct vec targets_order(struct arena *a, const struct vec *nodes)
{
	struct vec levels[JSON_MAX_DEPTH + 1] = { 0 };
	struct vec ordered = { 0 };
	struct map seen = { 0 };

	vec_foreach (struct jsonpath_node *, node, nodes) {
		const uintptr_t address = (uintptr_t)node->value;

		if (!map_get(&seen, MAP_KEY(address)))
			vec_add(a, &levels[node->depth], node);
		map_set(a, &seen, MAP_KEY(address), node);
	}
	for (size_t i = ARRAY_LEN(levels); i-- > 0;)
		vec_foreach (struct jsonpath_node *, node, &levels[i])
			vec_add(a, &ordered, node);
	return ordered;
}

static void targets_remove(const struct overlay_action *action, const struct vec *targets)
{
	vec_foreach (const struct jsonpath_node *, node, targets)
		if (node->parent)
			json_detach(writable(node->parent), writable(node->value));
		else
			reader_refuse(action->overlay, "InvalidOverlay", action->place,
				"would remove the whole document; correct the target");
}

size_t action_apply(const struct overlay_action *action, struct draft *d)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct change c = { action, d, { action->overlay->document, action->overlay->lines } };
	struct vec targets = jsonpath_select(scratch, action->target, d->root, &d->budget->steps);
	const struct json *v;

	if (targets.n == 0 || !budget_is_left(d))
		return 0;
	targets = targets_order(scratch, &targets);
	if (action->removes) {
		targets_remove(action, &targets);
		return targets.n;
	}
	v = action->copy ? source_find(scratch, &c) : action->update.at;
	vec_foreach (const struct jsonpath_node *, node, &targets)
		if (!v || !value_merge(&c, *node, v))
			break;
	return targets.n;
}
