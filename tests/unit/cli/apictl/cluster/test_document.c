#include <ftw.h>
#include <sys/stat.h>
#include <uchar.h>

#include "cli/apictl/cluster/document.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define GOOD "openapi: 3.0.0\npaths:\n  /x: {get: {}}\n"

static char folder[] = "/tmp/apictl-document.XXXXXX";
static struct document doc;
static struct err err;

static int make_folder(void **state)
{
	(void)state;
	return mkdtemp(folder) ? 0 : -1;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	(void)st, (void)type, (void)ftw;
	return remove(path);
}

static int remove_folder(void **state)
{
	(void)state;
	return nftw(folder, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

static const char *file(struct arena *a, const char *name, const char *text, size_t n)
{
	const char *path = arena_printf(a, "%s/%s", folder, name);
	FILE *f = fopen(path, "w");

	assert_non_null(f);
	assert_int_equal(fwrite(text, 1, n, f), n);
	assert_int_equal(fclose(f), 0);
	return path;
}

static void refuses(struct arena *a, const char *text, const char *word)
{
	const char *path = file(a, "bad.yaml", text, strlen(text));

	assert_false(document_read(a, path, &doc, &err));
	assert_int_equal(err.code, ERR_INVALID);
	assert_non_null(strstr(err.msg, path));
	if (!strstr(err.msg, word))
		print_message("%s\n", err.msg);
	assert_non_null(strstr(err.msg, word));
}

static void a_good_document_is_read_as_it_is(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(document_read(a, file(a, "good.yaml", GOOD, strlen(GOOD)), &doc, &err));
	assert_string_equal(doc.key, "good.yaml");
	assert_string_equal(doc.text, GOOD);
	assert_int_equal(doc.n, strlen(GOOD));
}

static void json_and_swagger_2_are_documents_too(void **state)
{
	static const char text[] = "{\"swagger\": \"2.0\", \"paths\": {\"/x\": {}}}";
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(document_read(a, file(a, "good.json", text, strlen(text)), &doc, &err));
}

static void a_file_name_becomes_a_key_that_a_configmap_takes(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(document_read(a, file(a, "my api (1).yaml", GOOD, strlen(GOOD)), &doc, &err));
	assert_string_equal(doc.key, "my-api--1-.yaml");
}

static void what_is_no_openapi_document_is_refused(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	refuses(a, "", "empty");
	refuses(a, " \n\n", "empty");
	refuses(a, "a: [1\n", "line");
	refuses(a, "just words\n", "openapi");
	refuses(a, "- 1\n- 2\n", "openapi");
	refuses(a, "info: {}\npaths: {/x: {}}\n", "openapi");
	refuses(a, "openapi: 3.0.0\n", "paths");
	refuses(a, "openapi: 3.0.0\npaths: {}\n", "paths");
	refuses(a, "openapi: 3.0.0\npaths: none\n", "paths");
}

static const char *utf16_file(struct arena *a, const char16_t *text, bool is_big_endian)
{
	char bytes[256];
	size_t n = 0;

	for (; *text; text++, n += 2) {
		bytes[n + is_big_endian] = (char)(*text & 0xff);
		bytes[n + !is_big_endian] = (char)(*text >> 8);
	}
	return file(a, "utf16.yaml", bytes, n);
}

static void a_document_in_utf16_is_stored_as_binary_data(void **state)
{
	static const char16_t text[] = u"\ufeff" GOOD "# \u00e9 \u20ac \U0001f600";
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	for (int is_big_endian = 0; is_big_endian < 2; is_big_endian++) {
		assert_true(document_read(a, utf16_file(a, text, is_big_endian), &doc, &err));
		assert_non_null(json_get(document_content(a, &doc, "k"), "binaryData"));
		assert_int_equal(doc.n, sizeof(text) - sizeof(*text));
	}
}

static void a_document_in_another_encoding_is_refused(void **state)
{
	static const char16_t *const broken[] = { u"" GOOD /* no byte-order mark */,
		u"\ufeff" GOOD "# \xd83d", u"\ufeff" GOOD "# \xd83dx", u"\ufeff" GOOD "# \xde00" };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	refuses(a, "openapi: 3.0.0\ninfo: {title: caf\xe9}\npaths: {/x: {}}\n", "UTF-8");
	refuses(a, "\xff\xfeodd", "UTF-16");
	for (size_t i = 0; i < ARRAY_LEN(broken); i++) {
		assert_false(document_read(a, utf16_file(a, broken[i], false), &doc, &err));
		assert_non_null(strstr(err.msg, "utf16.yaml: "));
	}
}

static void a_file_that_no_configmap_can_hold_is_refused(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *text = arena_alloc(a, DOCUMENT_MAX + 2);

	(void)state;
	memset(text, '#', DOCUMENT_MAX + 1);
	memcpy(text, GOOD, strlen(GOOD));
	assert_true(document_read(a, file(a, "big.yaml", text, DOCUMENT_MAX + 1), &doc, &err));
	assert_in_range(doc.packed_n, 1, DOCUMENT_MAX / 100);
	text[strlen(GOOD) - 1] = '\n';
	assert_true(document_read(a, file(a, "big.yaml", text, DOCUMENT_MAX), &doc, &err));
}

static void a_missing_file_is_named(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(document_read(a, "/nowhere/x.yaml", &doc, &err));
	assert_int_equal(err.code, ERR_INVALID);
	assert_non_null(strstr(err.msg, "/nowhere/x.yaml"));
}

static void a_project_folder_holds_its_document_in_meta_information(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *project = arena_printf(a, "%s/shop", folder);

	(void)state;
	assert_int_equal(mkdir(project, 0700), 0);
	assert_false(document_read(a, project, &doc, &err));
	assert_non_null(strstr(err.msg, "Meta-information/swagger.yaml"));

	assert_int_equal(mkdir(arena_printf(a, "%s/Meta-information", project), 0700), 0);
	(void)file(a, "shop/Meta-information/swagger.yaml", GOOD, strlen(GOOD));
	assert_true(document_read(a, project, &doc, &err));
	assert_string_equal(doc.key, "swagger.yaml");

	assert_int_equal(mkdir(arena_printf(a, "%s/Interceptors", project), 0700), 0);
	assert_true(document_read(a, project, &doc, &err));
	(void)file(a, "shop/Interceptors/x.bal", "x", 1);
	assert_false(document_read(a, project, &doc, &err));
	assert_non_null(strstr(err.msg, "interceptors"));
	assert_non_null(strstr(err.msg, "x-apim-request-hook"));
}

static void the_files_that_a_document_refers_to_become_entries(void **state)
{
	static const char root[] = "openapi: 3.0.0\npaths: {/x: {$ref: paths/x.yaml}}\n";
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *split = arena_printf(a, "%s/split", folder);
	const char *given[2] = { split };

	(void)state;
	assert_int_equal(mkdir(split, 0700), 0);
	assert_int_equal(mkdir(arena_printf(a, "%s/paths", split), 0700), 0);
	given[1] = file(a, "split/api.yaml", root, strlen(root));
	(void)file(a, "split/paths/x.yaml", "get: {}", 7);
	(void)file(a, "split/unused.yaml", "a: b", 4);
	for (size_t i = 0; i < ARRAY_LEN(given); i++) {
		assert_true(document_read(a, given[i], &doc, &err));
		assert_true(json_equal(doc.entries,
			json_format(a, "{'api.yaml':%s,'paths_x.yaml':'get: {}'}", root)));
	}
}

static void a_reference_reads_no_hidden_or_distant_file(void **state)
{
	static const char *const refs[] = { "../distant.yaml", ".hidden.yaml" };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_int_equal(mkdir(arena_printf(a, "%s/near", folder), 0700), 0);
	(void)file(a, "distant.yaml", "get: {}", 7);
	(void)file(a, "near/.hidden.yaml", "get: {}", 7);
	for (size_t i = 0; i < ARRAY_LEN(refs); i++) {
		const char *root =
			arena_printf(a, "openapi: 3.0.0\npaths: {/x: {$ref: %s}}\n", refs[i]);

		assert_true(
			document_read(a, file(a, "near/api.yaml", root, strlen(root)), &doc, &err));
		assert_null(doc.entries);
		assert_int_equal(doc.whole->errors.n, 1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_good_document_is_read_as_it_is),
		cmocka_unit_test(json_and_swagger_2_are_documents_too),
		cmocka_unit_test(a_file_name_becomes_a_key_that_a_configmap_takes),
		cmocka_unit_test(what_is_no_openapi_document_is_refused),
		cmocka_unit_test(a_document_in_utf16_is_stored_as_binary_data),
		cmocka_unit_test(a_document_in_another_encoding_is_refused),
		cmocka_unit_test(a_file_that_no_configmap_can_hold_is_refused),
		cmocka_unit_test(a_missing_file_is_named),
		cmocka_unit_test(a_project_folder_holds_its_document_in_meta_information),
		cmocka_unit_test(the_files_that_a_document_refers_to_become_entries),
		cmocka_unit_test(a_reference_reads_no_hidden_or_distant_file),
	};

	return cmocka_run_group_tests(tests, make_folder, remove_folder);
}
