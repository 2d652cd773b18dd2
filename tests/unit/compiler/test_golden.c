/* Every folder of tests/golden/toolkit: documents (and perhaps conf.yaml) → contract.json and
 * diagnostics.txt. */
#include <unistd.h>

#include "cli/manifests/files.h"
#include "compiler/bundle.h"
#include "compiler/conf.h"
#include "compiler/toolkit.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/load.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/toolkit.h"
#include "tests/support/unit.h"

static void read_inputs(struct arena *a, const char *folder, struct toolkit_inputs *in)
{
	const char *conf = arena_printf(a, "%s/conf.yaml", folder);
	struct toolkit_document *all;
	struct err err = { .msg = "" };
	size_t n;
	char *text;

	if (access(conf, R_OK) != 0)
		conf = "tests/golden/toolkit/conf.yaml";
	text = test_file(a, conf, &n);
	if (!toolkit_conf_read(a, text, n, in, &err))
		fail_msg("%s: %s", conf, err.msg);
	if (!documents_read(a, folder, &all, &n, &err))
		fail_msg("%s", err.msg);
	in->n_documents = 0;
	for (size_t i = 0; i < n; i++)
		if (!str_eq(all[i].name, "conf.yaml") && !str_eq(all[i].name, "contract.json"))
			all[in->n_documents++] = all[i];
	in->documents = all;
}

static char *diagnostics_text(struct arena *a, const struct toolkit_diagnostics *list)
{
	struct str s;

	str_init(&s, a, 1 << 20);
	vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
		str_addf(&s, "%s: %s\n", d->code, toolkit_diagnostic_text(a, d));
	return s.ptr;
}

static char *contract_text(struct arena *a, const struct contract *c)
{
	return arena_printf(a, "%s\n", json_pretty(a, contract_json(a, c)));
}

/* variant: of the inputs. */
static void compiles_to(struct arena *a, const struct toolkit_inputs *in,
	const struct contract *expected, const char *variant)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct contract *c = toolkit_compile(a, in, &diagnostics);

	if (!c)
		fail_msg("%s: %s", variant, diagnostics_text(a, &diagnostics));
	golden_text(variant, contract_text(a, expected), contract_text(a, c));
	assert_string_equal(toolkit_contract_sha256(a, c), toolkit_contract_sha256(a, expected));
}

static void reversed_inputs_compile_alike(
	struct arena *a, const struct toolkit_inputs *in, const struct contract *expected)
{
	struct toolkit_document *documents = arena_alloc(a, in->n_documents * sizeof(*documents));
	struct toolkit_security *securities =
		arena_alloc(a, (in->n_securities + 1) * sizeof(*securities));
	struct toolkit_inputs other = *in;

	for (size_t i = 0; i < in->n_documents; i++)
		documents[i] = in->documents[in->n_documents - 1 - i];
	for (size_t i = 0; i < in->n_securities; i++)
		securities[i] = in->securities[in->n_securities - 1 - i];
	other.documents = documents;
	other.securities = securities;
	compiles_to(a, &other, expected, "the contract of reversed inputs");
}

/* A gateway compiles its bundle and its stage to the contract that api-svc computed. */
static void mounted_inputs_compile_alike(
	struct arena *a, const struct toolkit_inputs *in, const struct contract *expected)
{
	struct toolkit_inputs mounted = { 0 };
	struct err err = { .msg = "" };
	struct toolkit_inputs resolved = *in;
	const char *bundle = bundle_text(a, in, &err);
	struct toolkit_scan scan;
	const char *stage;

	toolkit_scan(a, in, &scan);
	resolved.fields = scan.fields;
	stage = stage_text(a, &resolved);
	if (!bundle || !stage_read(a, stage, strlen(stage), &mounted, &err) ||
		!bundle_read(a, bundle, &mounted, &err))
		fail_msg("%s", err.msg);
	compiles_to(a, &mounted, expected, "the contract of mounted inputs");
}

static void case_gives_its_golden_files(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics diagnostics = { 0 };
	const char *folder = *state;
	struct toolkit_inputs in = { 0 };
	struct contract *c;

	read_inputs(a, folder, &in);
	c = toolkit_compile(a, &in, &diagnostics);
	assert_true(!c == (diagnostics.errors > 0));
	golden_file(a, arena_printf(a, "%s/diagnostics.txt", folder),
		diagnostics_text(a, &diagnostics));
	golden_file(a, arena_printf(a, "%s/contract.json", folder), c ? contract_text(a, c) : "");
	if (!c)
		return;
	assert_non_null(a_contract(a, contract_text(a, c)));
	reversed_inputs_compile_alike(a, &in, c);
	mounted_inputs_compile_alike(a, &in, c);
}

static void spelling_does_not_change_a_contract(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = test_file(a, "tests/golden/toolkit/article-as-json/contract.json", NULL);
	char *other = test_file(a, "tests/golden/toolkit/article/contract.json", NULL);
	char *id = strstr(other, "{productId}");

	(void)state;
	/* The names of parameters are shown to people; they are all that differs. */
	for (; id; id = strstr(other, "{productId}")) {
		memmove(id + 7, id + 11, strlen(id + 11) + 1);
		memcpy(id, "{other}", 7);
	}
	assert_string_equal(other, text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(spelling_does_not_change_a_contract),
	};

	return golden_run("tests/golden/toolkit", case_gives_its_golden_files) +
	       cmocka_run_group_tests(tests, NULL, NULL);
}
