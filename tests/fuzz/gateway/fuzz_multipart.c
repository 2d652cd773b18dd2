/* A Content-Type, a line feed, a body. The reader has the same result for the whole body and for
 * its pieces, and the validation of the form does not crash. */
#include <stdint.h>

#include "gateway/core/validate/content.h"
#include "gateway/core/validate/multipart.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static const struct schema *schema_load(struct arena *a)
{
	struct schema_set *set = schema_set_new(a);
	struct err err;
	size_t entry;
	const struct schema *s = schema_set_add(set,
		json_format(a,
			"{'required':['n'],'properties':{'n':{'type':'integer'},'f':{'file':true,'minLength':6,'maxLength':40},"
			"'l':{'type':'array','items':{'file':true}},'o':{'properties':{'f':{'file':true}}}}}"),
		&err);

	if (!s || !schema_set_link(set, &entry, &err))
		abort();
	return s;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static struct contract_encoding encoding = { .name = "f", .types = "image/*, text/plain" };
	static const struct contract_media media = { .encodings = &encoding, .n_encodings = 1 };
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span all = { (const char *)data, n };
	const struct body_check check = { .media = &media,
		.schema = schema_load(a),
		.type = span_before(all, '\n'),
		.format = MEDIA_MULTIPART,
		.level = VALIDATION_ENFORCE };
	const struct span body = span_from(all, check.type.n + 1);
	const struct multipart_status *whole = multipart_read(
		multipart_new(a, check.type, &media, check.schema, BODY_MAX_BYTES), body, true);
	struct multipart *m = multipart_new(a, check.type, &media, check.schema, BODY_MAX_BYTES);
	const struct body_result result = body_validate(a, &check, body);
	const char *text = violations_text(a, &result.violations);
	const struct multipart_status *pieces;

	for (size_t i = 0, step = 1 + n % 7; i < body.n; i += step)
		(void)multipart_read(m,
			(struct span){ body.at + i, step < body.n - i ? step : body.n - i }, false);
	pieces = multipart_read(m, span_of(""), true);
	if (!whole->failure.text != !pieces->failure.text ||
		(result.refusal != REFUSAL_NONE) != (result.violations.n > 0) ||
		!utf8_ok(text, strlen(text)))
		abort();
	if (!whole->failure.text &&
		(whole->form.n != pieces->form.n ||
			memcmp(whole->form.at, pieces->form.at, whole->form.n) != 0))
		abort();
	return 0;
}
