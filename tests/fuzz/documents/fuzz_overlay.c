/* Any bytes as an overlay and as a JSONPath. The changed document can be written and read again. */
#include <stdlib.h>

#include "compiler/bundle.h"
#include "compiler/document/overlay.h"
#include "compiler/overlay/jsonpath.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/span.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static const char text[] =
		"{openapi: 3.1.0, a: [1, 1.10, x, null, {a: [true]}], b: {a: {b: y}}}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_document overlay = { .name = "o", .text = arena_dupn(a, data, n), .n = n };
	struct toolkit_document d = { .name = "d", .text = text, .n = sizeof(text) - 1 };
	struct toolkit_document again = { .name = "again" };
	struct vec overlays = { 0 }, names = { 0 };
	int64_t steps = 100000;
	struct err err;
	const struct jsonpath *path = jsonpath_parse(a, overlay.text, &err);

	vec_add(a, &overlays, &overlay);
	vec_add(a, &names, arena_dup(a, d.name));
	overlays_apply(a, &overlays, &d, &names);
	if (path)
		(void)jsonpath_select(a, path, d.root, &steps);
	again.text = document_text(a, &d, &err);
	again.n = span_of(again.text).n;
	if (again.text && !toolkit_parse(a, &again, &err))
		abort();
	return 0;
}
