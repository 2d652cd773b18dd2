/* Any bytes as the entries of a ConfigMap, separated by form feeds. A merged document has the same
 * bundle as the one file that is written for it. */
#include "compiler/bundle.h"
#include "compiler/merge/configmap.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/toolkit.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static const char *bundle_of(struct arena *a, const struct toolkit_document *d)
{
	struct err err;

	return bundle_text(a, &(struct toolkit_inputs){ .documents = d, .n_documents = 1 }, &err);
}

/* libyaml refuses a key of 1,024 characters, and an escape has six. The JSON parser then reads the
 * one file, and does not keep the spelling of numbers. */
static bool has_long_key(const struct json *v)
{
	json_foreach (m, v)
		if (span_of(json_key(m)).n >= 1024 / 6 || has_long_key(m))
			return true;
	return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static const char *const keys[] = { "api.yaml", "a.yaml", "s_b.yaml", "c.json" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *configmap = json_object(a);
	struct span rest = { (const char *)data, n };
	struct toolkit_document whole;
	struct toolkit_document one = { .name = "one" };
	struct toolkit_scan scan;
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(keys) && rest.n > 0; i++) {
		const struct span text = span_before(rest, '\f');

		json_set_str(
			a, json_sub(a, configmap, "data"), keys[i], arena_dupn(a, text.at, text.n));
		rest = span_from(rest, text.n + 1);
	}
	if (!configmap_merge(a, configmap, "", &whole, &err))
		return 0;
	toolkit_check(a, &whole, 1, &scan);
	if (whole.errors.n > 0 && scan.diagnostics.errors == 0)
		abort();
	one.text = whole.errors.n > 0 ? NULL : document_text(a, &whole, &err);
	one.n = span_of(one.text).n;
	if (one.text && !has_long_key(whole.root) &&
		!str_eq(bundle_of(a, &whole), bundle_of(a, &one)))
		abort();
	return 0;
}
