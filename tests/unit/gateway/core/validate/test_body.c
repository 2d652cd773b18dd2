#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/mock.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define OPEN "'secured':false,'issuers':[],'scopes':[]"
static const char apis[] =
	"[{'title':'A','version':'1','basePath':'/a','authHeader':'authorization','paths':["
	"{'template':'/b','operations':["
	"{'method':'POST','id':'post'," OPEN
	",'endpoint':0,'tier':'one','request':{'required':true,"
	"'types':[{'type':'application/json','schema':0},{'type':'text/*'},"
	"{'type':'application/*+json','schema':1}]},"
	"'responses':[{'status':0,'types':[{'type':'*/*','schema':1}]},{'status':2,'types':[{'type':'application/json','schema':0}]},"
	"{'status':204,'types':[]}]},"
	"{'method':'PUT','id':'put','secured':true,'issuers':[0],'scopes':['w'],'endpoint':0,'request':{'required':false,'types':[]}}]},"
	"{'template':'/hooked','operations':["
	"{'method':'POST','id':'hooked'," OPEN
	",'endpoint':0,'tier':'one','requestHook':0,'request':{'required':true,'types':[{'type':'application/json','schema':0}]}},"
	"{'method':'PUT','id':'blind'," OPEN ",'endpoint':0,'requestHook':1,'responseHook':0}]}]}]";

static struct arena *a;
static struct core *core;
static struct contract *contract;

struct sent {
	const char *type;
	const char *authorization;
	const char *coding;
	bool is_stream;
	int64_t length;
};

static struct span text(const char *s)
{
	return (struct span){ s, s ? strlen(s) : 0 };
}

static bool header(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const struct sent *sent = arg;

	*ret = text(str_eq(name, "content-type")       ? sent->type
		    : str_eq(name, "authorization")    ? sent->authorization
		    : str_eq(name, "content-encoding") ? sent->coding
						       : NULL);
	*ret_n = ret->at != NULL;
	return ret->at != NULL;
}

static struct verdict ask_at(const char *target, enum method m, struct sent sent, const char *body)
{
	struct span bytes = text(body);
	struct core_request r = { .method = m,
		.method_name = text(method_name(m)),
		.target = text(target),
		.is_stream = sent.is_stream,
		.body_length = sent.length,
		.header = header,
		.arg = &sent,
		.client = text("192.0.2.1"),
		.now_s = 1700000040,
		.body = body ? &bytes : NULL };
	struct verdict v;

	core_decide(core, a, &r, &v);
	return v;
}

static struct verdict ask(enum method m, struct sent sent, const char *body)
{
	return ask_at("/a/b", m, sent, body);
}

static int start(void **state)
{
	struct err err;
	struct json *root;
	char *key;

	(void)state;
	a = arena_new();
	key = test_key_json(a, test_key(0), 0, 0);
	root = json_format(a,
		"{'version':1,'apis':%j,'issuers':[{'security':'s','issuer':'iss','validateSubscription':false,"
		"'keys':[%j]}],'endpoints':[{'url':'http://h'}],'schemas':[{'type':'object','required':['n'],"
		"'properties':{'mail':{'format':'email'}}},{'type':'array'}],"
		"'hooks':{'milliseconds':5,'kilobytes':64,'scripts':['--! body 2 kB','return nil']},"
		"'limits':{'resource':[{'name':'one','count':1,'unitSeconds':60,'units':1,'overQuota':false}],"
		"'application':[],'subscription':[{'name':'Default','count':9,'unitSeconds':60,'units':1,'overQuota':false},"
		"{'name':'Unauthenticated','count':9,'unitSeconds':60,'units':1,'overQuota':false}]},'settings':%j}",
		json_format(a, apis), json_parse(a, key, strlen(key), &err),
		json_format(a, test_settings));
	contract = a_contract(a, json_text(a, root));
	core = core_new(contract, NULL);
	return 0;
}

static int stop(void **state)
{
	(void)state;
	core_free(core);
	arena_free(a);
	return 0;
}

static void a_refused_body_is_not_counted(void **state)
{
	(void)state;
	for (int i = 0; i < 3; i++)
		assert_int_equal(
			ask(METHOD_POST, (struct sent){ .type = "application/json" }, "{}").status,
			400);
	assert_int_equal(
		ask(METHOD_POST, (struct sent){ .type = "application/json" }, "{\"n\":1}").kind,
		VERDICT_FORWARD);
	assert_int_equal(ask(METHOD_POST, (struct sent){ .type = "application/json" }, "{\"n\":1}")
				 .fault_code,
		900802);
}

static void a_body_is_asked_for_only_from_who_may_send_one(void **state)
{
	const char *token =
		a_token(a, test_key(0), "{\"iss\":\"iss\",\"scope\":\"w\",\"exp\":1700001000}");
	const char *other = a_token(a, test_key(0), "{\"iss\":\"iss\",\"exp\":1700001000}");

	(void)state;
	assert_int_equal(ask(METHOD_PUT, (struct sent){ 0 }, NULL).fault_code, 900902);
	assert_int_equal(
		ask(METHOD_PUT,
			(struct sent){ .authorization = arena_printf(a, "Bearer %s", other) }, NULL)
			.fault_code,
		900910);
	assert_true(waits_for(
		ask(METHOD_PUT,
			(struct sent){ .authorization = arena_printf(a, "Bearer %s", token) },
			NULL),
		WAIT_BODY));
	assert_int_equal(
		ask(METHOD_PUT,
			(struct sent){ .authorization = arena_printf(a, "Bearer %s", token) }, "")
			.kind,
		VERDICT_FORWARD);
}

static void a_body_that_hooks_ask_for_is_read_and_not_judged_yet(void **state)
{
	const struct sent json = { .type = "application/json" };
	struct verdict v = ask_at("/a/hooked", METHOD_POST, json, NULL);

	(void)state;
	assert_true(waits_for(v, WAIT_BODY));
	assert_int_equal(v.wait.body.max_bytes, 2048);
	v = ask_at("/a/hooked", METHOD_POST, json, "{}");
	assert_int_equal(v.kind, VERDICT_FORWARD);
	assert_false(body_is_as_documented(a, contract,
		&(struct core_request){ .header = header,
			.arg = &(struct sent){ .type = "text/csv" },
			.body = &(struct span){ "x", 1 } },
		&v));
	assert_int_equal(v.status, 400);
	assert_int_equal(ask_at("/a/hooked", METHOD_PUT, json, NULL).kind, VERDICT_FORWARD);
	v = ask(METHOD_POST, json, NULL);
	assert_int_equal(v.wait.body.max_bytes, 1024 * 1024);
}

static void a_body_that_hooks_cannot_read_is_refused_unread(void **state)
{
	const struct sent coded = { .type = "application/json", .coding = "gzip" };
	const struct sent stream = { .type = "application/grpc", .is_stream = true };

	(void)state;
	assert_int_equal(ask_at("/a/hooked", METHOD_POST, coded, NULL).status, 415);
	assert_int_equal(ask_at("/a/hooked", METHOD_PUT, coded, NULL).kind, VERDICT_FORWARD);
	/* Nobody sees a stream's: the document judges it as elsewhere. */
	assert_int_equal(ask_at("/a/hooked", METHOD_POST, stream, "x").status, 400);
}

/* The step alone, so that no limit counts the request. */
static struct verdict admit(struct sent sent, const char *body)
{
	struct verdict v = { .api = contract->apis,
		.operation = contract->apis->paths->operations };
	const struct span bytes = text(body);
	const struct core_request r = { .header = header,
		.arg = &sent,
		.body_length = sent.length,
		.body = body ? &bytes : NULL };

	if (body_is_admitted(a, contract, &r, &v))
		assert_int_equal(v.kind, VERDICT_FORWARD);
	return v;
}

static const char *violations(const char *type, const char *body)
{
	const struct verdict v = admit((struct sent){ .type = type }, body);

	return violations_text(a, &v.violations);
}

static void a_type_that_is_not_named_is_refused(void **state UNUSED)
{
	static const char *const others[] = { "text/", "application/xml", "application/+json",
		NULL };

	assert_string_equal(violations("text/csv", "x"), "");
	assert_string_equal(
		violations("Application/JSON ; charset=utf-8", "{}"), "/n: is required");
	assert_string_equal(violations("application/a.b+JSON", "{}"), "body: must be an array");
	assert_string_equal(violations(NULL, ""), "body: is required");
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_string_equal(violations(others[i], "x"),
			"header Content-Type: must be application/json or text/* or application/*+json");
}

static void a_body_that_is_not_validated_is_not_read(void **state UNUSED)
{
	assert_int_equal(
		admit((struct sent){ "text/csv", .length = 1 << 30 }, NULL).kind, VERDICT_FORWARD);
	assert_int_equal(
		admit((struct sent){ "text/csv", .length = -1 }, NULL).kind, VERDICT_FORWARD);
	assert_int_equal(admit((struct sent){ "text/csv", .length = 0 }, NULL).kind, VERDICT_WAIT);
	assert_int_equal(
		admit((struct sent){ "text/json", .length = -1 }, NULL).kind, VERDICT_FORWARD);
	assert_int_equal(
		admit((struct sent){ "application/json", .length = -1 }, NULL).kind, VERDICT_WAIT);
	assert_int_equal(admit((struct sent){ "image/png", .length = 5 }, NULL).status, 400);
	assert_int_equal(
		admit((struct sent){ "image/png", .length = -1 }, NULL).kind, VERDICT_WAIT);
}

static void the_level_decides_which_violations_refuse_a_request(void **state UNUSED)
{
	static const enum validation_level levels[] = { VALIDATION_REPORT, VALIDATION_ENFORCE,
		VALIDATION_COMPATIBLE };
	const struct sent json = { .type = "application/json", .length = 20 };
	const struct sent large = { .type = "application/json", .length = 2 * BODY_MAX_BYTES };

	for (size_t i = 0; i < ARRAY_LEN(levels); i++) {
		const bool reports = levels[i] == VALIDATION_REPORT;
		struct verdict v;

		contract->apis->validation.requests = levels[i];
		for (size_t k = 0; k < contract->apis->n_paths; k++)
			operation_inherit(contract->apis, contract->apis->paths[k].operations);
		v = admit(json, "{\"n\":1,\"mail\":\"x\"}");
		assert_int_equal(v.status, levels[i] == VALIDATION_ENFORCE ? 400 : 0);
		assert_int_equal(v.is_only_reported, v.status == 0);
		assert_string_equal(v.violations.at->rule, "format");
		assert_int_equal(admit(json, "{}").status, reports ? 0 : 400);
		assert_int_equal(admit(json, "{").status, reports ? 0 : 400);
		assert_int_equal(admit(large, NULL).status, reports ? 0 : 413);
		assert_false(admit(json, "{\"n\":1}").is_only_reported);
	}
}

static const struct schema *response_schema(unsigned int status, const char *type)
{
	const struct verdict v = { .api = contract->apis,
		.operation = contract->apis->paths->operations };

	return body_response_check(contract, &v, status, text(type)).schema;
}

static void the_status_of_a_response_selects_its_schema(void **state UNUSED)
{
	assert_ptr_equal(response_schema(201, "application/json"), contract->schemas[0].compiled);
	assert_ptr_equal(response_schema(404, "application/json"), contract->schemas[1].compiled);
	assert_null(response_schema(204, "application/json"));
	assert_null(response_schema(404, "text/html"));
}

/* What the loader says of a contract with these schemas and this operation. */
static const char *refusal(const char *schemas, const char *operation)
{
	static const char limits[] = "{'resource':[],'application':[],'subscription':[]}";
	struct err err = { .msg = "" };
	const char *json = json_text(a,
		json_format(a,
			"{'version':1,'apis':[{'title':'A','version':'1','basePath':'/a','authHeader':'authorization','paths':["
			"{'template':'/b','operations':[%j]}]}],'issuers':[],'endpoints':[{'url':'http://h'}],'schemas':%j,"
			"'limits':%j,'settings':%j}",
			json_format(a, operation), json_format(a, schemas), json_format(a, limits),
			json_format(a, test_settings)));

	if (contract_load(a, json, strlen(json), &err))
		return "";
	return arena_dup(a, err.msg);
}

#define OPERATION "{'method':'GET','id':'i'," OPEN

static void a_contract_that_cannot_be_enforced_does_not_load(void **state)
{
	(void)state;
	assert_string_equal(refusal("[{'type':'object'}]", OPERATION ",'endpoint':0}"), "");
	assert_non_null(strstr(refusal("[{},{'formats':'date'}]", OPERATION ",'endpoint':0}"),
		"schemas[1].formats: unknown keyword"));
	assert_non_null(strstr(
		refusal("[{'pattern':'(a'}]", OPERATION ",'endpoint':0}"), "schemas[0].pattern: "));
	assert_non_null(strstr(refusal("[{},{'$ref':1}]", OPERATION ",'endpoint':0}"),
		"schemas[1].refers to itself"));
	assert_non_null(strstr(
		refusal("[{}]", OPERATION
			",'endpoint':0,'request':{'required':true,'types':[{'type':'a/b','schema':1}]}}"),
		"types[0].schema: "));
	assert_non_null(strstr(
		refusal("[]", OPERATION ",'endpoint':0,'responses':[{'status':7,'types':[]}]}"),
		"responses[0].status: "));
	assert_non_null(strstr(
		refusal("[]", OPERATION
			",'endpoint':0,'examples':[{'status':200,'name':'','type':'','body':''}]}"),
		"endpoint: "));
	assert_string_equal(refusal("[]", OPERATION
				    ",'examples':[{'status':200,'name':'','type':'','body':''}]}"),
		"");
	assert_non_null(strstr(
		refusal("[]", OPERATION
			",'examples':[{'status':200,'name':'','type':'a/b\\r\\nX: y','body':''}]}"),
		"examples[0].type: "));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_refused_body_is_not_counted),
		cmocka_unit_test(a_body_is_asked_for_only_from_who_may_send_one),
		cmocka_unit_test(a_body_that_hooks_ask_for_is_read_and_not_judged_yet),
		cmocka_unit_test(a_body_that_hooks_cannot_read_is_refused_unread),
		cmocka_unit_test(a_type_that_is_not_named_is_refused),
		cmocka_unit_test(a_body_that_is_not_validated_is_not_read),
		cmocka_unit_test(the_level_decides_which_violations_refuse_a_request),
		cmocka_unit_test(the_status_of_a_response_selects_its_schema),
		cmocka_unit_test(a_contract_that_cannot_be_enforced_does_not_load),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
