#include "lib/base/arena.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

/* The document has a list of so many items, and its gzip lacks the last bytes. */
static struct served *packed(struct arena *a, const char *item, int count, size_t missing)
{
	struct served *s = served_new(a);
	const char *bytes;
	struct str text;
	size_t n;

	str_init(&text, a, JSON_MAX_TEXT);
	str_add(&text, served_text(s, "v1", "x-examples:"));
	for (int i = 0; i < count; i++)
		str_add(&text, item);
	bytes = gzip_pack(a, text.ptr, text.len, &n);
	memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", "doc");
	served_put(s, "ConfigMap", "doc",
		arena_printf(a, "'binaryData':{'a.yaml.gz':'%s'}",
			base64_encode(a, bytes, n - missing)));
	served_reconcile(s);
	return s;
}

static void ten_megabytes_in_gzip_are_built(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = packed(a, arena_printf(a, "- x%0996d\n", 0), 10000, 0);

	served_says(s, "Built", "BuildPending");
	assert_non_null(json_path(
		served_get(s, KIND_CONFIG_MAP, "store-mgw-doc"), "binaryData", "openapi.gz", NULL));
}

static void what_is_too_large_or_cut_off_is_refused_with_a_way_out(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	served_says(packed(a, arena_printf(a, "- x%0996d\n", 0), 11000, 0), "Accepted",
		"bytes when decompressed: split the API");
	served_says(packed(a, "- 0\n", 2000000, 0), "Accepted", "more than 750,000 values: split");
	served_says(packed(a, "- 0\n", 1, 3), "Accepted", "is not a valid gzip file");
}

static void all_missing_objects_are_named_at_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'definition':{'hooks':['scripts'],'endpointCertificates':['ca']}}");
	served_reconcile(s);
	served_says(s, "ResolvedRefs", "ConfigMap \"scripts\"");
	served_says(s, "ResolvedRefs", "Secret \"ca\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ten_megabytes_in_gzip_are_built),
		cmocka_unit_test(what_is_too_large_or_cut_off_is_refused_with_a_way_out),
		cmocka_unit_test(all_missing_objects_are_named_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
