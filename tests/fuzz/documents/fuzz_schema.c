/* A schema, a line feed, a body. Nothing crashes or takes long. A body is invalid exactly if it has
 * violations, and `not` of the schema gives the other result. */
#include <stdint.h>

#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static enum schema_outcome validate(
	struct arena *a, const struct schema *s, const struct value *v, bool is_lenient)
{
	const struct schema_options options = { .max_steps = 100000, .is_lenient = is_lenient };
	struct violations list = { 0 };
	const enum schema_outcome outcome = schema_validate(a, s, v, &options, &list);
	const char *text = violations_text(a, &list);

	if ((outcome == SCHEMA_VALID) != (list.n == 0) || !utf8_ok(text, strlen(text)))
		abort();
	return outcome;
}

/* A schema that refers to its own negation has no opposite. */
static bool is_self_contained(struct arena *a, const struct json *entry)
{
	struct schema_set *set = schema_set_new(a);
	struct err err;
	size_t number;

	return schema_set_add(set, entry, &err) && schema_set_link(set, &number, &err);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span all = { (const char *)data, n };
	const struct span text = span_before(all, '\n');
	struct schema_set *set = schema_set_new(a);
	struct err err;
	const struct json *entry = json_parse(a, text.at, text.n, &err);
	const struct schema *s = entry ? schema_set_add(set, entry, &err) : NULL;
	const struct schema *negated =
		s ? schema_set_add(set, json_format(a, "{'not':{'$ref':0}}"), &err) : NULL;
	struct value v;
	size_t number;
	enum schema_outcome result;

	if (!negated || !schema_set_link(set, &number, &err) ||
		!value_parse(a, span_from(all, text.n + 1), &v, &err))
		return 0;
	(void)validate(a, s, &v, true);
	result = validate(a, s, &v, false);
	/* readOnly means less below `not`. */
	if (result != SCHEMA_TOO_COSTLY && !memmem(text.at, text.n, "Only", 4) &&
		validate(a, negated, &v, false) == result && is_self_contained(a, entry))
		abort();
	return 0;
}
