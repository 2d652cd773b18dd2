/* Contracts that released toolkits compiled: a gateway loads each of them and decides as the
 * released gateway did.
 *
 * tests/released/<version>/contracts has <name>.json. images/ has <name>.jsonl, the file of an
 * image, and <name>.stage, which its pod had. <name>.verdicts is what the gateway of that version
 * decided about the requests below. RECORD=<version> writes the latter. */
#include <glob.h>

#include "cli/manifests/files.h"
#include "gateway/core/contract/load.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/released/image.h"
#include "tests/support/unit.h"

/* The token in tests/data is from 2019, the certificate of its issuer is good until 2029. */
enum {
	REQUEST_TIME = 1795435200,
	MAX_VERDICTS = 1024 * 1024,
};

struct caller {
	const char *name;
	const char *authorization; /* NULL: none */
};

static bool header_of(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const struct caller *c = arg;

	if (!c->authorization || !str_eq(name, "authorization"))
		return false;
	*ret = (struct span){ c->authorization, strlen(c->authorization) };
	*ret_n = 1;
	return true;
}

static void add_verdict(struct str *s, const struct verdict *v)
{
	switch (v->kind) {
	case VERDICT_FORWARD:
		str_addf(s, "forward %.*s to %s", (int)v->forward.n, v->forward.at,
			v->endpoint->urls[0]);
		break;
	case VERDICT_ANSWER:
		str_addf(s, "answer %d", v->status);
		if (v->fault_code)
			str_addf(s, " fault %d", v->fault_code);
		else if (v->status == 200)
			str_addf(s, " %.*s", (int)v->body.n, v->body.at);
		break;
	case VERDICT_WAIT:
		assert_int_equal(v->wait.kind, WAIT_INTROSPECTION);
		str_addf(s, "ask key manager %zu", v->wait.introspection.question.scheme);
		break;
	case VERDICT_RELAY:
	case VERDICT_HEALTH:
	case VERDICT_TOOL_CALL:
		str_addf(s, "kind %d", v->kind);
		break;
	}
	if (v->limit.count)
		str_addf(s, " limit %lld remaining %lld", (long long)v->limit.count,
			(long long)v->limit.remaining);
	str_addc(s, '\n');
}

static void ask(struct str *s, struct core *core, enum method m, const char *target)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *token = test_file(a, "tests/data/sample-token.jwt", NULL);
	struct caller callers[] = {
		{ "nobody", NULL },
		{ "token", arena_printf(a, "Bearer %.*s", (int)strcspn(token, "\n"), token) },
		{ "password", "Basic YWRtaW46YWRtaW4=" },
	};
	const struct span body = { "{}", 2 };

	for (size_t i = 0; i < ARRAY_LEN(callers); i++) {
		struct core_request r = {
			.method = m,
			.method_name = { method_name(m), strlen(method_name(m)) },
			.target = { target, strlen(target) },
			.header = header_of,
			.arg = &callers[i],
			.now_s = REQUEST_TIME,
		};
		struct verdict v;

		core_decide(core, a, &r, &v);
		if (v.kind == VERDICT_WAIT && v.wait.kind == WAIT_BODY) {
			r.body = &body;
			core_decide(core, a, &r, &v);
		}
		str_addf(s, "%s %s %s: ", callers[i].name, method_name(m), target);
		add_verdict(s, &v);
	}
}

/* "/store" and "/p/{id}/x" → "/store/p/1/x" */
static const char *target_of(struct arena *a, const char *base, const char *template)
{
	struct str s;

	str_init(&s, a, CONTRACT_MAX_TEXT * 2);
	str_add(&s, base);
	for (const char *c = template; *c; c++) {
		if (*c == '{')
			c = strchr(c, '}');
		str_addc(&s, c[0] == '}' || c[0] == '*' ? '1' : c[0]);
	}
	return s.ptr;
}

static const char *verdicts(struct arena *a, const struct contract *c)
{
	struct core *core = core_new(c, NULL);
	struct str s;

	str_init(&s, a, MAX_VERDICTS);
	for (size_t i = 0; i < c->n_apis; i++) {
		const struct contract_api *api = &c->apis[i];

		for (size_t j = 0; j < api->n_paths; j++)
			for (size_t k = 0; k < api->paths[j].n_operations; k++)
				ask(&s, core, api->paths[j].operations[k].method,
					target_of(a, api->base_path, api->paths[j].template));
		ask(&s, core, METHOD_PATCH, target_of(a, api->base_path, api->paths[0].template));
		ask(&s, core, METHOD_GET, target_of(a, api->base_path, "/no/such/path"));
	}
	core_free(core);
	return s.ptr;
}

static void check_file(const char *path, bool record)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *stem = arena_dupn(a, path, (size_t)(strrchr(path, '.') - path));
	const char *text = str_ends(path, ".jsonl") ? released_image_compile(a, stem)
						    : test_file(a, path, NULL);
	const char *file = arena_printf(a, "%s.verdicts", stem);
	struct err err = { .msg = "" };
	struct contract *c = contract_load(a, text, strlen(text), &err);
	const char *have;

	if (!c)
		fail_msg("%s is not loaded: %s", path, err.msg);
	have = verdicts(a, c);
	if (record && !file_write(a, file, have, strlen(have), &err))
		fail_msg("%s", err.msg);
	assert_string_equal(have, test_file(a, file, NULL));
}

static void check_files(const char *pattern)
{
	const char *record = getenv("RECORD");
	glob_t files;

	assert_int_equal(glob(pattern, 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		check_file(files.gl_pathv[i], record && strstr(files.gl_pathv[i], record));
	globfree(&files);
}

static void a_gateway_decides_by_each_released_contract_as_it_did(void **state UNUSED)
{
	check_files("tests/released/*/contracts/*.json");
}

static void a_gateway_decides_by_each_released_image_as_it_did(void **state UNUSED)
{
	check_files("tests/released/*/images/*.jsonl");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_gateway_decides_by_each_released_contract_as_it_did),
		cmocka_unit_test(a_gateway_decides_by_each_released_image_as_it_did),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
