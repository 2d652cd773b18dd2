/* A style's letter, a schema, a line feed, a text. Nothing crashes or takes long. A text that
 * cannot be decoded has a violation, and an object has each name once. */
#include <stdint.h>

#include "gateway/core/validate/style.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static void names_check(const struct value *v)
{
	for (size_t i = 0; v->type == VALUE_ARRAY && i < v->n; i++)
		names_check(&v->items[i]);
	for (size_t i = 0; v->type == VALUE_OBJECT && i < v->n; i++) {
		names_check(&v->members[i].value);
		for (size_t k = 0; k < i; k++)
			if (value_name_eq(&v->members[i].name, &v->members[k].name))
				abort();
	}
}

static enum field_state decode(struct decoder *d, int way, struct span text,
	const struct style_field *f, struct value *ret)
{
	struct pairs pairs;

	if (way == 0)
		return segment_decode(d, text, f, ret) ? FIELD_FOUND : FIELD_MALFORMED;
	if (way == 1)
		return form_decode(d, text, f->schema, f, 1, ret) ? FIELD_FOUND : FIELD_MALFORMED;
	if (!pairs_parse(d->a, text, d->escaping, &pairs))
		return FIELD_ABSENT;
	field_claim(d, pairs, f);
	return field_decode(d, pairs, f, ret);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static const enum escaping escapings[] = { ESCAPING_PATH, ESCAPING_FORM, ESCAPING_FORM,
		ESCAPING_COOKIE, ESCAPING_HEADER };
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span all = span_from((struct span){ (const char *)data, n }, 1);
	const struct span line = span_before(all, '\n');
	struct schema_set *set = schema_set_new(a);
	struct err err;
	const struct json *entry = json_parse(a, line.at, line.n, &err);
	const struct schema *s = entry ? schema_set_add(set, entry, &err) : NULL;
	size_t number;

	if (n == 0 || (s && !schema_set_link(set, &number, &err)))
		return 0;
	for (int way = 0; way < (int)ARRAY_LEN(escapings); way++) {
		const struct style_field f = { span_of("p"), (data[0] & 0x1f) % STYLE_COUNT,
			data[0] & 0x20, data[0] & 0x80, s };
		struct violations list = { 0 };
		struct decoder d = { .a = a,
			.steps = 50000,
			.escaping = escapings[way],
			.place = "p",
			.violations = &list };
		struct value v;
		const enum field_state state = decode(&d, way, span_from(all, line.n + 1), &f, &v);
		const char *text;

		if (state == FIELD_MALFORMED)
			decoder_report(&d, "p");
		if (state == FIELD_FOUND || state == FIELD_MISSPELT) {
			names_check(&v);
			decoder_validate(&d, s, &v, "p");
		}
		text = violations_text(a, &list);
		if ((state == FIELD_MALFORMED && list.n == 0) || !utf8_ok(text, strlen(text)))
			abort();
	}
	return 0;
}
