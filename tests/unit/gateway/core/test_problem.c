#include "gateway/core/fault.h"
#include "gateway/core/problem.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static const struct json *converted(struct arena *a, struct verdict *v)
{
	struct err err;

	problem_convert(a, NULL, span_of(""), v);
	assert_string_equal(v->content_type, "application/problem+json");
	return json_parse(a, v->body.at, v->body.n, &err);
}

static void every_refusal_has_a_title_a_detail_and_its_code(void **state)
{
	for (enum refusal_id r = REFUSAL_NONE + 1; r < REFUSALS; r++) {
		struct verdict v = { 0 };
		const struct json *body;

		fault_set(*state, r, &v);
		body = converted(*state, &v);
		assert_string_not_equal(json_get_str(body, "title"), "Error");
		assert_false(str_empty(json_get_str(body, "detail")));
		assert_int_equal(json_get_int(body, "status", 0), v.status);
		assert_int_equal(json_get_int(body, "code", 0), refusals[r].code);
		assert_true(v.status == refusals[r].status || refusals[r].status == 500);
	}
}

static void a_description_stays_text(void **state)
{
	struct verdict v = { 0 };

	fault_describe(*state, REFUSAL_RESPONSE_INVALID, "\",\"status\":200,\n\xff!", &v);
	assert_string_equal(
		json_get_str(converted(*state, &v), "detail"), "\",\"status\":200,\n\xef\xbf\xbd!");
	assert_int_equal(v.status, 502);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(every_refusal_has_a_title_a_detail_and_its_code),
		WITH_ARENA(a_description_stays_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
