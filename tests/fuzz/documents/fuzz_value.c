/* The reader of bodies accepts the UTF-8 texts that lib/json accepts, within its depth, and reads
 * the same value. */
#include <stdint.h>

#include "gateway/schema/value.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static bool is_same(const struct value *v, const struct json *other)
{
	size_t i = 0;

	if (v->type == VALUE_STRING)
		return json_is_str(other) && span_is(value_span(v), json_str(other));
	if (v->type != VALUE_OBJECT && v->type != VALUE_ARRAY)
		return (v->type == VALUE_NUMBER) == json_is_num(other) &&
		       (v->type == VALUE_BOOLEAN && v->n) == json_is_true(other);
	if (v->n != json_len(other))
		return false;
	json_foreach (part, other) {
		if (v->type == VALUE_ARRAY
				? !is_same(&v->items[i], part)
				: !span_is(value_span(&v->members[i].name), json_key(part)) ||
					  !is_same(&v->members[i].value, part))
			return false;
		i++;
	}
	return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span text = { (const char *)data, n };
	int64_t steps = INT64_MAX;
	struct value v;
	struct err err;
	const struct json *other = utf8_ok(text.at, n) ? json_parse(a, text.at, n, &err) : NULL;

	if (!value_parse(a, text, &v, &err)) {
		if (other && !str_starts(err.msg, "is nested"))
			abort();
		return 0;
	}
	if (!utf8_ok(text.at, n) || !value_equal(&v, &v, &steps) || (other && !is_same(&v, other)))
		abort();
	(void)value_hash(&v, &steps);
	return 0;
}
