#include "compiler/diff/state.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"

enum {
	MAX_SEARCHED = 8, /* a longer list gets an index */
	STEPS_PER_VALUE = 16,
	BYTES_PER_STEP = 8, /* of a string */
};

bool diff_spend(struct diff *d, size_t steps)
{
	struct diff_budget *b = &d->budget;

	if (b->is_spent)
		return false;
	b->steps -= (int64_t)steps;
	if (b->steps >= 0 && arena_used(d->a) <= b->max_used)
		return true;
	reader_refuse(d->fresh, "NotCompared", (struct place){ .path = "paths" },
		"the documents are too complex to compare completely; review the remaining changes yourself");
	d->old->diagnostics = d->fresh->diagnostics = &b->discarded;
	b->is_spent = true;
	return false;
}

bool walk_visit(
	struct arena *a, struct walk *walk, struct map *visited, const void *const *ids, size_t n)
{
	const struct span key = { (const char *)ids, n * sizeof(*ids) };
	const struct walk *earlier = map_get(visited, key);

	if (earlier && (earlier == walk || earlier->is_clean))
		return false;
	map_set(a, visited, key, walk);
	return true;
}

void *diff_memo(struct diff *d, enum memo_kind kind, const void *v, size_t size, bool *ret_is_new)
{
	const uintptr_t key[] = { kind, (uintptr_t)v };
	void *memo = map_get(&d->memos, MAP_KEY(key));

	*ret_is_new = !memo;
	if (!memo) {
		memo = arena_alloc(d->a, size);
		map_set(d->a, &d->memos, MAP_KEY(key), memo);
	}
	return memo;
}

/* Returns bytes that are equal for equal values. A string is its own key, which needs no memory.
 * Its terminator is included, because the JSON text of other values has none. */
static struct span value_key(struct arena *a, const struct json *v)
{
	if (json_is_str(v))
		return (struct span){ json_str(v), strlen(json_str(v)) + 1 };
	return span_of(json_canonical(a, v));
}

static const struct map *list_index(struct diff *d, const struct json *list)
{
	bool is_new;
	struct map *index = diff_memo(d, MEMO_ELEMENTS, list, sizeof(*index), &is_new);

	if (!is_new)
		return index;
	json_foreach (v, list) {
		const struct span key = value_key(d->a, v);

		if (!map_get(index, key))
			map_set(d->a, index, key, (void *)(uintptr_t)v);
	}
	return index;
}

/* Returns the steps of comparing v with another value. */
static size_t value_steps(const struct json *v)
{
	size_t steps = STEPS_PER_VALUE + span_of(json_str(v)).n / BYTES_PER_STEP;

	json_foreach (member, v)
		steps += value_steps(member);
	return steps;
}

bool diff_literals_are_equal(struct diff *d, const struct json *x, const struct json *y)
{
	return !d->budget.is_spent && diff_spend(d, value_steps(x) + value_steps(y)) &&
	       json_equal(x, y);
}

const struct json *diff_list_find(
	struct diff *d, const struct json *list, const struct json *wanted)
{
	if (!wanted || d->budget.is_spent || !diff_spend(d, value_steps(wanted)))
		return NULL;
	if (json_at(list, MAX_SEARCHED))
		return map_get(list_index(d, list), value_key(d->a, wanted));
	json_foreach (v, list)
		if (diff_literals_are_equal(d, v, wanted))
			return v;
	return diff_literals_are_equal(d, list, wanted) ? list : NULL;
}
