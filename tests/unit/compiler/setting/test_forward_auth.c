/* The sources of forward authentication, and the images that it needs. */
#include "compiler/document/openapi.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define DOCUMENT                                                                                   \
	"{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: 'http://t/t'], paths: {/x: {get: {x-auth-type: None}}}}"
#define FORWARD "'url':'http://forward','protocol':'forward'"

enum {
	SOURCES = 5, /* two defaults, the API, and two overrides */
	VALUES = 4,
};

static const struct toolkit_document document = {
	.name = "doc", .text = DOCUMENT, .n = sizeof(DOCUMENT) - 1
};

/* Returns one of the VALUES that a source can have. The first is none. */
static const struct json *value_make(struct arena *a, unsigned int i)
{
	static const char *const texts[VALUES] = {
		NULL, "{'url':'http://opa'}", "{" FORWARD "}",
		"{" FORWARD
		",'headers':['Authorization'],'responseHeaders':['X-User'],'signInUrl':'http://login'}"
	};

	return texts[i] ? json_format(a, texts[i]) : NULL;
}

/* Checks that the backend loses no protection with a source that is displaced. */
static void displaced_check(const struct model *m, const struct json *const v[SOURCES])
{
	const struct header_rules *rules = m->contract.traffic.request_headers;
	const struct model_path *path = m->paths.at[0];
	const struct model_operation *op = path->operations.at[0];
	const struct json *by_default = v[1] ? v[1] : v[0];
	const struct json *override = v[4] ? v[4] : v[3];
	/* All forward services have one URL here, so the API's own is kept only beside OPA. */
	const bool is_kept =
		json_get(v[2], "protocol") && override && !json_get(override, "protocol");
	const bool expects_sign_in =
		(!v[2] && json_get(by_default, "protocol")) || json_get(v[3], "protocol");
	bool expects_user = false;

	for (size_t i = 0; i < SOURCES; i++)
		expects_user |= json_get(v[i], "responseHeaders") != NULL;
	assert_int_equal(
		op->secured, expects_sign_in && !service_is_forward(m->contract.authorization));
	assert_int_equal(m->contract.second_authorization != NULL, is_kept);
	assert_int_equal(
		rules ? rules->remove.n : 0, expects_user && !api_user_header(&m->contract));
}

static void sources_check(unsigned int combination)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *v[SOURCES], *strongest = NULL;
	struct toolkit_scan scan;

	for (size_t i = 0; i < SOURCES; i++, combination /= VALUES) {
		v[i] = value_make(a, combination % VALUES);
		strongest = v[i] ? v[i] : strongest;
	}
	const struct json *fields = json_prune(json_format(a,
		"{'authorization':%j,'apiPolicies':["
		"{'name':'a','defaults':{'authorization':%j},'overrides':{'authorization':%j}},"
		"{'name':'b','defaults':{'authorization':%j},'overrides':{'authorization':%j}}]}",
		v[2], v[0], v[3], v[1], v[4]));

	toolkit_scan(a, &(struct toolkit_inputs){ &document, 1, .fields = fields }, &scan);
	const struct model *m = openapi_read(
		a, &document, &(struct toolkit_inputs){ .fields = scan.fields }, &scan.diagnostics);
	const struct contract_authorization *service = m->contract.authorization;

	assert_int_equal(scan.diagnostics.errors, 0);
	assert_string_equal(service->url, json_get_str(strongest, "url"));
	assert_int_equal(service_is_forward(service), json_get(strongest, "protocol") != NULL);
	assert_int_equal(
		service->response_headers.n, json_len(json_get(strongest, "responseHeaders")));
	assert_true(str_eq(service->sign_in_url, json_get_str(strongest, "signInUrl")));
	displaced_check(m, v);
}

static void the_protocol_comes_from_the_source_of_the_url(void **state UNUSED)
{
	for (unsigned int i = 1; i < VALUES * VALUES * VALUES * VALUES * VALUES; i++)
		sources_check(i);
}

static void wrong_members_are_named(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "'protocol':'forward'", "authorization.url: " },
		{ "'url':'http://a','protocol':'Forward'", "expected opa or forward" },
		{ "'url':'http://a','responseHeaders':['Host']", "is reserved" },
		{ "'url':'http://a','signInUrl':'http://b'", "set protocol: forward" },
		{ "'url':'http://a?b c','protocol':'forward'", "without spaces" },
		{ FORWARD ",'headers':['Content-Length']",
			"headers[0]: \"Content-Length\" is reserved" },
		{ FORWARD ",'headers':['X_Original_Method']", "is reserved" },
		{ FORWARD ",'responseHeaders':['Host']",
			"responseHeaders[0]: \"Host\" is reserved" },
		{ FORWARD ",'responseHeaders':['X-JWT-Assertion']", "backend JWT" },
		{ FORWARD ",'signInUrl':1", "expected a URL" },
		{ FORWARD ",'signInUrl':'/start'", "begins with http" },
		{ FORWARD ",'signInUrl':'https://a?b\\nc'", "ASCII characters" },
		{ FORWARD ",'signInUrl':'https://$host/start'", "variables are not supported" },
		{ FORWARD ",'signInUrl':'https://a/start?rd=b'", "adds the parameter rd" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_inputs in = { &document, 1,
			.settings = toolkit_settings_default(),
			.fields = json_format(
				a, arena_printf(a, "{'authorization':{%s}}", cases[i][0])) };
		struct toolkit_diagnostics found = { 0 };

		assert_null(toolkit_compile(a, &in, &found));
		if (!strstr(toolkit_diagnostic_text(a, found.list.at[0]), cases[i][1]))
			fail_msg("%s: %s", cases[i][0],
				toolkit_diagnostic_text(a, found.list.at[0]));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_protocol_comes_from_the_source_of_the_url),
		cmocka_unit_test(wrong_members_are_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
