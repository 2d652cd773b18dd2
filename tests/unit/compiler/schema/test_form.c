/* From the forms and codings of a document to the result for a request. */
#include "compiler/toolkit.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/gzip.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define FORM "application/x-www-form-urlencoded"
#define MULTIPART "multipart/form-data; boundary=b"
#define PART(disposition, rest)                                                                    \
	"--b\r\nContent-Disposition: form-data; " disposition "\r\n" rest "\r\n"
#define FIELD(name, value) PART("name=\"" name "\"", "\r\n" value)
#define UPLOAD(name, type, value)                                                                  \
	PART("name=\"" name "\"; filename=\"f\"", "Content-Type: " type "\r\n\r\n" value)
#define END "--b--\r\n"

static struct arena *a;
static struct toolkit_diagnostics diagnostics;
static const struct contract *contract;

struct sent {
	const char *type;
	const char *coding;
};

static void given(const char *version, enum validation_level level, const char *operation)
{
	const char *text = arena_printf(a,
		"%s\ninfo: {title: T, version: '1'}\nx-wso2-basePath: /t\nx-wso2-disable-security: true\n"
		"x-wso2-production-endpoints: {urls: ['http://b']}\npaths: {/x: {post: %s}}",
		version, operation);
	const struct toolkit_document d = { .name = "a.yaml", .text = text, .n = strlen(text) };
	struct toolkit_inputs in = { .documents = &d, .n_documents = 1 };

	in.settings = toolkit_settings_default();
	in.settings.validate_requests = true;
	in.settings.request_level = level;
	diagnostics = (struct toolkit_diagnostics){ 0 };
	contract = toolkit_compile(a, &in, &diagnostics);
	if (contract)
		contract = a_contract(a, toolkit_contract_text(a, contract));
}

static void given_body(enum validation_level level, const char *type, const char *media)
{
	given("openapi: 3.1.0", level,
		arena_printf(
			a, "{requestBody: {required: true, content: {'%s': %s}}}", type, media));
}

static bool header(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const struct sent *sent = arg;
	const char *value = str_eq(name, "content-type")       ? sent->type
			    : str_eq(name, "content-encoding") ? sent->coding
							       : NULL;

	*ret = span_of(value);
	*ret_n = value != NULL;
	return value != NULL;
}

/* "400 /a: is required"; 200 if the request passes. */
static const char *outcome(struct sent sent, struct span body)
{
	const struct core_request r = { .header = header, .arg = &sent, .body = &body };
	struct verdict v = { 0 };
	bool passes;

	assert_non_null(contract);
	v.api = contract->apis;
	v.operation = contract->apis->paths->operations;
	passes = body_is_admitted(a, contract, &r, &v);
	return arena_printf(a, "%d%s%s", passes ? 200 : v.status, v.violations.n > 0 ? " " : "",
		violations_text(a, &v.violations));
}

#define EXPECT(type, body, wanted)                                                                 \
	assert_string_equal(outcome((struct sent){ type, NULL }, span_of(body)), wanted)

static void a_form_is_validated_by_its_schema_and_encodings(void **state UNUSED)
{
	given_body(VALIDATION_ENFORCE, FORM,
		"{schema: {required: [voice], properties: {voice: {enum: [alto]}, years: {type: integer},"
		"days: {type: array, items: {type: integer}}}}, encoding: {days: {explode: false}}}");
	EXPECT(FORM "; charset=UTF-8", "voice=alto&years=3&days=1,2", "200");
	EXPECT(FORM, "years=some", "400 /years: must be an integer, /voice: is required");
	EXPECT(FORM, "voice=alto&days=1,x", "400 /days/1: must be an integer");
	EXPECT(FORM, "voice=alto&voice=bass", "400 /voice: must be sent once");
	EXPECT(FORM, "", "400 /voice: is required");
	assert_true(str_starts(
		outcome((struct sent){ FORM ";charset=utf-7", NULL }, span_of("voice=alto")),
		"400 header Content-Type: "));
	given_body(VALIDATION_ENFORCE, FORM, "{schema: {type: object}}");
	EXPECT(FORM, "", "200");
	given_body(VALIDATION_ENFORCE, FORM, "{schema: {type: string}}");
	EXPECT(FORM, "a=1", "200");
}

static void the_clusters_switch_only_reports_forms(void **state UNUSED)
{
	static const char media[] = "{schema: {required: [a], properties: {b: {type: int}}}}";

	given_body(VALIDATION_COMPATIBLE, FORM, media);
	assert_int_equal(diagnostics.warnings, 1);
	EXPECT(FORM, "b=1", "200 /a: is required");
	EXPECT(FORM, "", "400 body: is required");
	given_body(VALIDATION_ENFORCE, FORM, media);
	assert_null(contract);
}

static void the_form_of_swagger_2_is_made_of_its_parameters(void **state UNUSED)
{
	static const char operation[] =
		"{parameters: [{name: n, in: formData, type: integer, required: true, maximum: 5},"
		"{name: ids, in: formData, type: array, items: {type: integer}, collectionFormat: pipes},"
		"{name: scan, in: formData, type: file}]}";

	given("swagger: '2.0'", VALIDATION_ENFORCE, operation);
	EXPECT(FORM, "n=5&ids=1|2", "200");
	EXPECT(FORM, "n=6&ids=1|x", "400 /ids/1: must be an integer, /n: must be at most 5");
	EXPECT(MULTIPART, FIELD("n", "1") FIELD("scan", "\xff\xfe") END, "200");
	EXPECT(MULTIPART, FIELD("scan", "\xff") END, "400 /n: is required");
	EXPECT(NULL, "", "400 body: is required");
	EXPECT("application/json", "{}",
		"400 header Content-Type: must be " FORM " or multipart/form-data");
	given("swagger: '2.0'", VALIDATION_COMPATIBLE, operation);
	EXPECT(NULL, "", "200");
	EXPECT("application/json", "{}", "200");
}

static void parts_are_validated_as_fields_or_files(void **state UNUSED)
{
	given_body(VALIDATION_ENFORCE, "multipart/form-data",
		"{schema: {additionalProperties: false, properties: {n: {type: integer}, t: {enum: ['a&b=c+%;']},"
		"meta: {type: object, required: [id]},"
		"logo: {type: string, format: binary, minLength: 5, maxLength: 6},"
		"scans: {anyOf: [{type: 'null'}, {type: array, maxItems: 2, uniqueItems: true,"
		"items: {type: string, contentMediaType: image/png}}]}}},"
		"encoding: {logo: {contentType: 'image/*, text/xml'}}}");
	EXPECT(MULTIPART,
		FIELD("n", "1") FIELD("t", "a&b=c+%;") UPLOAD("logo", "image/png",
			"\xff"
			"2345") FIELD("scans", "\xff") FIELD("scans", "\xfe") END,
		"200");
	EXPECT(MULTIPART, UPLOAD("meta", "application/json", "{}") END,
		"400 /meta/id: is required");
	EXPECT(MULTIPART, UPLOAD("n", "text/plain", "x") END, "400 /n: must be an integer");
	EXPECT(MULTIPART, UPLOAD("logo", "image/png", "1234567") END,
		"400 /logo: must have at most 6 bytes");
	EXPECT(MULTIPART, UPLOAD("logo", "image/png", "1234") END,
		"400 /logo: must have at least 5 bytes");
	EXPECT(MULTIPART, UPLOAD("logo", "text/html", "12345") END,
		"400 /logo: must have the Content-Type image/*, text/xml");
	EXPECT(MULTIPART,
		FIELD("scans[]", "\xff") FIELD("scans[]", "\xff") FIELD("scans[]", "\xff") END,
		"400 /scans: must have at most 2 items");
	assert_true(str_starts(
		outcome((struct sent){ MULTIPART, NULL }, span_of(UPLOAD("x", "a/b", "\xff") END)),
		"400 /x: is not allowed"));
}

static struct span packed(const char *text, size_t n)
{
	struct span s;

	s.at = gzip_pack(a, text, n, &s.n);
	return s;
}

static void a_compressed_body_is_validated_by_its_content(void **state UNUSED)
{
	static const char media[] = "{schema: {type: array}}";
	const struct sent gzip = { "application/json", "GZIP" };
	const struct sent other = { "application/json", "br" };
	char *blanks = memset(arena_alloc(a, BODY_MAX_BYTES + 1), ' ', BODY_MAX_BYTES + 1);
	struct span cut = packed("[]", 2);

	cut.n--;
	given_body(VALIDATION_ENFORCE, "application/json", media);
	assert_string_equal(outcome(gzip, packed("[]", 2)), "200");
	assert_string_equal(outcome(gzip, packed("{}", 2)), "400 body: must be an array");
	assert_string_equal(outcome(gzip, cut), "400 body: is not valid gzip");
	assert_string_equal(outcome(gzip, span_of("[]")), "400 body: is not valid gzip");
	assert_string_equal(outcome(gzip, packed(blanks, BODY_MAX_BYTES + 1)),
		"413 body: must have at most 1048576 bytes to be validated");
	assert_string_equal(outcome(other, span_of("[]")),
		"415 header Content-Encoding: must be gzip or absent");
	given_body(VALIDATION_COMPATIBLE, "application/json", media);
	assert_string_equal(outcome(other, span_of("[]")),
		"200 header Content-Encoding: must be gzip or absent");
	assert_true(str_starts(outcome(other, span_of("\x1b\x01")), "415 "));
}

static int start(void **state UNUSED)
{
	a = arena_new();
	return 0;
}

static int stop(void **state UNUSED)
{
	arena_free(a);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_form_is_validated_by_its_schema_and_encodings),
		cmocka_unit_test(the_clusters_switch_only_reports_forms),
		cmocka_unit_test(the_form_of_swagger_2_is_made_of_its_parameters),
		cmocka_unit_test(parts_are_validated_as_fields_or_files),
		cmocka_unit_test(a_compressed_body_is_validated_by_its_content),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
