/* Evaluates a JSONPath (RFC 9535) depth first, so that only its result takes memory. Start reading
 * at segment_apply.
 *
 * Queries come from users, so all work is charged to a budget of "steps". Visiting a node costs one
 * step, and the other costs are rough estimates relative to that. Once the budget is negative, the
 * evaluation unwinds and its result is meaningless. */
#include "compiler/overlay/query.h"
#include "gateway/schema/pattern.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_DEPTH = 3 * JSON_MAX_DEPTH, /* of the recursion: a filter may begin at the root again */
	BYTES_PER_STEP = 16,
	SCANNED_BYTES_PER_STEP = 4, /* for text that is processed byte by byte */
	STEPS_PER_RESULT = 40,
	STEPS_PER_PATTERN_BYTE = 100,
	STEPS_PER_PATTERN = 10 * 1000,
};

struct walk {
	struct arena *a;
	const struct json *root;
	int64_t steps;
	int depth;
	struct map patterns; /* by text */
	struct pattern_memory memory;
};

struct matches {
	size_t n;
	const struct json *last;
	struct vec *nodes; /* NULL if the nodes are only counted */
};

/* A number, another JSON value, or "Nothing" of RFC 9535 if neither is set. */
struct operand {
	bool is_number;
	double number;
	const struct json *value;
};

static void segment_apply(struct walk *w, const struct query_segment *s, struct jsonpath_node at,
	struct matches *ret);

static bool steps_spend(struct walk *w, size_t n)
{
	w->steps -= (int64_t)n;
	return w->steps >= 0;
}

static int texts_compare(struct walk *w, const char *x, const char *y)
{
	(void)steps_spend(w, 1 + strlen(x) / BYTES_PER_STEP);
	return strcmp(x, y);
}

static const struct json *member_find(struct walk *w, const struct json *object, const char *name)
{
	if (!json_is_object(object))
		return NULL;
	json_foreach (m, object)
		if (w->steps < 0 || texts_compare(w, name, json_key(m)) == 0)
			return m;
	return NULL;
}

static size_t children_count(struct walk *w, const struct json *v)
{
	const size_t n = json_len(v);

	(void)steps_spend(w, 1 + n);
	return n;
}

/* ---- filters ---- */

static struct matches query_run(struct walk *w, const struct expression *e, const struct json *at)
{
	struct matches found = { 0 };

	segment_apply(w, e->query->first,
		(struct jsonpath_node){ .value = e->query->is_relative ? at : w->root }, &found);
	return found;
}

static struct operand operand_of(const struct json *v)
{
	struct operand o = { .value = v };

	o.is_number = json_num(v, &o.number);
	return o;
}

static struct operand operand_of_count(size_t n)
{
	return (struct operand){ .is_number = true, .number = (double)n };
}

static struct operand length_of(struct walk *w, const struct json *v)
{
	size_t n = 0;

	if (json_is_object(v) || json_is_array(v))
		return operand_of_count(children_count(w, v));
	if (!json_is_str(v))
		return operand_of(NULL);
	/* Count characters by skipping the continuation bytes of UTF-8. */
	for (const char *c = json_str(v); *c; c++)
		n += ((unsigned char)*c & 0xc0) != 0x80;
	(void)steps_spend(w, n / SCANNED_BYTES_PER_STEP);
	return operand_of_count(n);
}

/* Evaluates a literal, a query, length(), count() or value() for the current node `at`. */
static struct operand operand_get(struct walk *w, const struct expression *e, const struct json *at)
{
	struct matches found;

	if (e->kind == EXPRESSION_LITERAL)
		return operand_of(e->literal);
	if (e->kind == EXPRESSION_LENGTH)
		return length_of(w, operand_get(w, e->operands.at[0], at).value);
	found = query_run(w, e->kind == EXPRESSION_QUERY ? e : e->operands.at[0], at);
	return e->kind == EXPRESSION_COUNT ? operand_of_count(found.n)
					   : operand_of(found.n == 1 ? found.last : NULL);
}

static enum order order_of(double x, double y)
{
	return x < y ? ORDER_LESS : x > y ? ORDER_GREATER : ORDER_EQUAL;
}

/* Compares two operands within the budget of steps, which json_equal would not respect. */
static enum order operands_compare(struct walk *w, struct operand x, struct operand y)
{
	const struct json *y_element = json_first(y.value);

	if (x.is_number || y.is_number)
		return x.is_number && y.is_number ? order_of(x.number, y.number) : ORDER_NONE;
	if (json_is_str(x.value) && json_is_str(y.value))
		return order_of(texts_compare(w, json_str(x.value), json_str(y.value)), 0);
	/* Other values have no order. They are equal if their types, truth values and all children
	 * are. */
	if (!str_eq(json_type_name(x.value), json_type_name(y.value)) ||
		json_is_true(x.value) != json_is_true(y.value) ||
		children_count(w, x.value) != children_count(w, y.value))
		return ORDER_NONE;
	json_foreach (x_child, x.value) {
		const struct json *y_child = json_is_array(x.value)
						     ? y_element
						     : member_find(w, y.value, json_key(x_child));

		if (w->steps < 0 || operands_compare(w, operand_of(x_child), operand_of(y_child)) !=
					    ORDER_EQUAL)
			return ORDER_NONE;
		y_element = json_next(y_element);
	}
	return ORDER_EQUAL;
}

/* Translates a pattern of RFC 9485 to ECMA-262. In the former, "." also matches U+2028 and
 * U+2029. */
static const char *pattern_translate(struct arena *a, const char *text, bool is_whole)
{
	bool in_class = false;
	struct str s;

	str_init(&s, a, 8 * strlen(text) + 8);
	for (const char *c = text; *c; c++) {
		in_class = *c == '[' || (in_class && *c != ']');
		if (*c == '\\' && c[1])
			str_addn(&s, c++, 2); /* an escape is copied whole */
		else if (*c == '.' && !in_class)
			str_add(&s, "[^\\n\\r]");
		else
			str_addc(&s, *c);
	}
	return is_whole ? arena_printf(a, "^(?:%s)$", s.ptr) : s.ptr;
}

struct cached_pattern {
	const struct pattern *anywhere; /* for search() */
	const struct pattern *whole;	/* for match() */
};

static const struct pattern *pattern_build(struct walk *w, const char *text, bool is_whole)
{
	struct err ignored;
	const struct pattern *p =
		pattern_compile(w->a, pattern_translate(w->a, text, is_whole), &ignored);

	(void)steps_spend(w, p ? pattern_bytes(p) : 0);
	return p;
}

/* Compiles and caches a pattern. Returns NULL for an invalid one, which matches nothing. */
static const struct pattern *pattern_get(struct walk *w, const char *text, bool is_whole)
{
	struct cached_pattern *cached = map_get(&w->patterns, span_of(text));

	(void)steps_spend(w, strlen(text) / SCANNED_BYTES_PER_STEP);
	if (!cached) {
		if (!steps_spend(w, STEPS_PER_PATTERN + STEPS_PER_PATTERN_BYTE * strlen(text)))
			return NULL;
		cached = arena_alloc(w->a, sizeof(*cached));
		map_set(w->a, &w->patterns, span_of(text), cached);
		cached->anywhere = pattern_build(w, text, false);
		cached->whole = pattern_build(w, text, true);
	}
	return is_whole ? cached->whole : cached->anywhere;
}

/* Evaluates a comparison, match() or search() for the current node `at`. */
static bool relation_holds(struct walk *w, const struct expression *e, const struct json *at)
{
	const struct operand x = operand_get(w, e->operands.at[0], at);
	const struct operand y = operand_get(w, e->operands.at[1], at);
	const struct pattern *p;

	if (e->kind == EXPRESSION_COMPARISON)
		return e->orders & operands_compare(w, x, y);
	if (!json_is_str(x.value) || !json_is_str(y.value))
		return false;
	p = pattern_get(w, json_str(y.value), e->kind == EXPRESSION_MATCH);
	return p && pattern_matches(p, span_of(json_str(x.value)), true, &w->memory, &w->steps);
}

static bool filter_holds(struct walk *w, const struct expression *e, const struct json *at)
{
	const bool is_or = e->kind == EXPRESSION_OR;

	if (!steps_spend(w, 1))
		return false;
	if (e->kind == EXPRESSION_QUERY)
		return query_run(w, e, at).n > 0;
	if (e->kind == EXPRESSION_NOT)
		return !filter_holds(w, e->operands.at[0], at);
	if (!is_or && e->kind != EXPRESSION_AND)
		return relation_holds(w, e, at);
	/* An OR ends at its first true operand, and an AND at its first false one. */
	vec_foreach (const struct expression *, operand, &e->operands)
		if (filter_holds(w, operand, at) == is_or)
			return is_or;
	return !is_or;
}

/* ---- segments ---- */

static struct jsonpath_node node_below(struct jsonpath_node parent, const struct json *v)
{
	return (struct jsonpath_node){ v, parent.value, parent.depth + 1 };
}

/* Normalizes a slice's bound for an array of n elements. A slice that runs backwards ends before
 * the first element. */
static int64_t bound_clamp(int64_t i, int64_t n, int64_t step)
{
	const int64_t min = step < 0 ? -1 : 0;
	const int64_t max = step < 0 ? n - 1 : n;

	if (i < 0)
		i += n; /* a negative bound counts from the end */
	if (i < min)
		return min;
	return i > max ? max : i;
}

/* Applies the remaining segments to the array elements that an index or a slice selects. */
static void elements_select(struct walk *w, const struct selector *s,
	const struct query_segment *rest, struct jsonpath_node at, struct matches *ret)
{
	const int64_t n = (int64_t)children_count(w, at.value);
	const bool is_index = s->kind == SELECTOR_INDEX;
	/* An index i is treated as the slice [i:i+1]. The parser gives it a step of 1. */
	const int64_t start = bound_clamp(s->start, n, s->step);
	const int64_t end = is_index ? start + 1 : bound_clamp(s->end, n, s->step);

	/* A step of 0 selects nothing. Nor does an index before the first element, which
	 * bound_clamp has turned into 0. Past the last element, json_at finds no value. */
	if (s->step == 0 || (is_index && s->start < -n))
		return;
	for (int64_t i = start; s->step > 0 ? i < end : i > end; i += s->step) {
		/* json_at walks a linked list, so its cost grows with the index. */
		if (!steps_spend(w, (size_t)i / 2))
			return;
		segment_apply(w, rest, node_below(at, json_at(at.value, (size_t)i)), ret);
	}
}

static void selector_apply(struct walk *w, const struct selector *s,
	const struct query_segment *rest, struct jsonpath_node at, struct matches *ret)
{
	switch (s->kind) {
	case SELECTOR_NAME:
		segment_apply(w, rest, node_below(at, member_find(w, at.value, s->name)), ret);
		break;
	case SELECTOR_INDEX:
	case SELECTOR_SLICE:
		if (json_is_array(at.value))
			elements_select(w, s, rest, at, ret);
		break;
	case SELECTOR_WILDCARD:
	case SELECTOR_FILTER:
		json_foreach (v, at.value)
			if (!s->filter || filter_holds(w, s->filter, v))
				segment_apply(w, rest, node_below(at, v), ret);
		break;
	}
}

/* Applies segment s and its successors to a node. A node that passes the last segment is a
 * match. */
static void segment_apply(
	struct walk *w, const struct query_segment *s, struct jsonpath_node at, struct matches *ret)
{
	if (w->depth == MAX_DEPTH)
		w->steps = -1;
	if (!at.value || !steps_spend(w, 1))
		return;
	if (!s) {
		ret->n++;
		ret->last = at.value;
		if (ret->nodes && steps_spend(w, STEPS_PER_RESULT))
			vec_add(w->a, ret->nodes,
				memcpy(arena_alloc(w->a, sizeof(at)), &at, sizeof(at)));
		return;
	}
	w->depth++;
	for (size_t i = 0; i < s->selectors.n && steps_spend(w, 1); i++)
		selector_apply(w, s->selectors.at[i], s->next, at, ret);
	if (s->is_descendant)
		json_foreach (v, at.value)
			segment_apply(w, s, node_below(at, v), ret);
	w->depth--;
}

struct vec jsonpath_select(
	struct arena *a, const struct jsonpath *path, const struct json *root, int64_t *steps)
{
	struct walk w = { .a = a, .root = root, .steps = *steps };
	struct vec nodes = { 0 };

	segment_apply(&w, path->first, (struct jsonpath_node){ .value = root },
		&(struct matches){ .nodes = &nodes });
	pattern_memory_fini(&w.memory);
	*steps = w.steps;
	return nodes;
}

bool jsonpath_is_singular(const struct jsonpath *path)
{
	return path->is_singular;
}

const char *jsonpath_name_at(const struct jsonpath *path, size_t i)
{
	const struct query_segment *segment = path->first;

	for (; segment && i > 0; i--)
		segment = segment->next;
	const bool is_one = segment && !segment->is_descendant && segment->selectors.n == 1;
	const struct selector *only = is_one ? segment->selectors.at[0] : NULL;

	return only && only->kind == SELECTOR_NAME ? only->name : NULL;
}
