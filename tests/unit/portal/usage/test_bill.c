/* Bills and the list of customers, from totals that this release and earlier ones have stored. */
#include <stdlib.h>

#include "portal/usage/total.h"
#include "tests/unit/portal/rest/scene.h"

#define MONTH "2026-12"
#define BILL "/api/portal/v1/usage/" MONTH
#define CUSTOMERS "/api/portal/v1/customers"

enum {
	OWNERS = 12,
	APPLICATIONS = 5,
	PLANS = 2,
};

struct calls {
	int owner;
	int application;
	int plan;
	int count;
	int position;
};

/* The name has all the characters that are special in subjects. */
static const char *owner_name(struct scene *s, int i)
{
	return arena_printf(s->a, "%03d. *>", i);
}

static void record_put(struct scene *s, const char *subject, const char *text)
{
	if (!s->bills)
		s->bills = json_object(s->a);
	if (text)
		json_set_str(s->a, s->bills, subject, text);
}

static void calls_add(struct scene *s, struct calls c)
{
	struct usage_line line = { .api = "id",
		.application = arena_printf(s->a, "%d", c.application),
		.owner = owner_name(s, c.owner),
		.plan = arena_printf(s->a, "%d", c.plan),
		.gateway = "shop/a0",
		.time_s = s->memory.now_ms / 1000,
		.position = c.position,
		.json = json_format(
			s->a, "{'api':'Shop','version':'v1','status':200,'count':%d}", c.count) };
	struct vec lines = { 0 };
	const char *subject;

	vec_add(s->a, &lines, &line);
	month_lines_add(s->a, &lines);
	subject = ((const struct usage_line *)lines.at[1])->subject;
	lines.n = 1;
	record_put(s, subject, month_add(s->a, json_get_str(s->bills, subject), &lines));
}

/* Counts the calls as release 0.5.0 does. `legacy` maps subjects to totals. */
static void legacy_add(struct scene *s, struct json *legacy, struct calls c)
{
	struct arena *a = s->a;
	struct json *total =
		json_sub(a, legacy, arena_printf(a, "totals.month." MONTH ".id.%d", c.application));
	const char *key = arena_printf(a, "%s\n%d", owner_name(s, c.owner), c.plan);

	json_set_str(a, total, "api", "Shop");
	json_set_str(a, total, "version", "v1");
	json_set_str(a, total, "gateway", "shop/a0");
	json_set_int(a, total, "position", c.position);
	total_count(a, json_sub(a, json_sub(a, total, "calls"), key), "succeeded", c.count);
}

static void migrate(struct scene *s, const struct json *legacy)
{
	json_foreach (total, legacy)
		json_foreach (r, month_convert(s->a, json_key(total), json_text(s->a, total)))
			record_put(s, json_key(r),
				month_merge(s->a, json_get_str(s->bills, json_key(r)), r));
}

/* Both releases take turns, as in an upgrade and a downgrade. This release sometimes reads an event
 * again, as after a crash of either. */
static void history_check(struct scene *s, unsigned int seed)
{
	struct json *legacy = json_object(s->a);
	int64_t expected[OWNERS][PLANS] = { 0 };

	s->bills = NULL;
	for (int position = 1; position <= 30; position++) {
		const struct calls c = { rand_r(&seed) % OWNERS, rand_r(&seed) % APPLICATIONS,
			rand_r(&seed) % PLANS, 1 + rand_r(&seed) % 1000, position };
		const bool is_legacy = rand_r(&seed) % 2;

		expected[c.owner][c.plan] += c.count;
		if (is_legacy)
			legacy_add(s, legacy, c);
		for (int reads = !is_legacy + rand_r(&seed) % 2; reads > 0; reads--) {
			migrate(s, legacy);
			calls_add(s, c);
		}
	}
	migrate(s, legacy);
	json_foreach (row, json_get(ask(s, "GET", BILL, NULL).json, "rows")) {
		int64_t *n = &expected[strtol(text_of(row, "owner"), NULL, 10)]
				      [strtol(text_of(row, "plan"), NULL, 10)];

		assert_int_equal(json_get_int(row, "calls", -1), *n);
		*n = 0;
	}
	for (int i = 0; i < OWNERS * PLANS; i++)
		assert_int_equal(expected[i / PLANS][i % PLANS], 0);
}

static void each_call_is_billed_once_whichever_release_counted_it(void **state)
{
	for (unsigned int seed = 1; seed <= 10; seed++)
		history_check(*state, seed);
}

static void a_bill_is_never_complete_if_a_read_has_failed(void **state)
{
	struct scene *s = *state;

	s->failing_read = 1;
	assert_int_equal(ask(s, "GET", BILL ".csv", NULL).status, 503);
	for (int i = 2; i <= MONTH_SHARDS + 2; i++) {
		s->failing_read = i;
		assert_int_equal(ask(s, "GET", BILL ".csv", NULL).status, 0);
	}
	assert_int_equal(ask(s, "GET", BILL ".csv", NULL).status, 200);
}

/* Owner i has made i + 1 calls. */
static void customer_put(struct scene *s, int i)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication','metadata':{'namespace':'wso2','name':'a%d'},'spec':{'name':'till','owner':'%s'}}",
		       i, owner_name(s, i)));
	calls_add(s, (struct calls){ .owner = i, .count = i + 1, .position = 1 });
}

static void pages_have_each_customer_once_and_in_order(void **state)
{
	struct scene *s = *state;
	const int total = 120;
	int n = 0;

	for (int i = 0; i < total; i++) {
		customer_put(s, i * 7 % total);
		assert_int_equal(
			json_get_int(ask(s, "GET", CUSTOMERS "?limit=0", NULL).json, "total", 0),
			i + 1);
	}
	/* A suspended owner keeps the same place without an application. */
	assert_int_equal(
		ask(s, "POST", CUSTOMERS "/suspend", "{'owner':'050. *>','reason':'x'}").status,
		204);
	portal_cache_object(
		&s->portal, (struct ref){ KIND_PORTAL_APPLICATION, "wso2", "a50" }, NULL);
	for (int offset = 0; offset < 200; offset += 50) {
		const char *path =
			arena_printf(s->a, CUSTOMERS "?month=" MONTH "&limit=50&offset=%d", offset);

		json_foreach (c, json_get(ask(s, "GET", path, NULL).json, "customers")) {
			assert_string_equal(text_of(c, "owner"), owner_name(s, n++));
			assert_int_equal(json_get_int(c, "calls", 0), n);
		}
	}
	assert_int_equal(n, total);
	assert_int_equal(
		json_len(json_get(ask(s, "GET", CUSTOMERS, NULL).json, "customers")), total);
	assert_int_equal(
		json_get_int(ask(s, "GET", CUSTOMERS "?limit=1&q=19.", NULL).json, "total", 0), 2);
	assert_int_equal(ask(s, "GET", CUSTOMERS "?month=*", NULL).status, 400);
	assert_int_equal(ask(s, "GET", CUSTOMERS "?limit=-1", NULL).status, 400);
}

static void customers_are_listed_while_the_bus_is_down(void **state)
{
	struct scene *s = *state;
	const struct json *page;

	customer_put(s, 1);
	s->failing_read = 1;
	page = ask(s, "GET", CUSTOMERS "?month=" MONTH, NULL).json;
	assert_string_equal(text_of(page, "usageError"), "the bus is down");
	assert_int_equal(json_len(json_get(page, "customers")), 1);
	assert_null(json_get(json_first(json_get(page, "customers")), "calls"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(each_call_is_billed_once_whichever_release_counted_it),
		SCENE_TEST(a_bill_is_never_complete_if_a_read_has_failed),
		SCENE_TEST(pages_have_each_customer_once_and_in_order),
		SCENE_TEST(customers_are_listed_while_the_bus_is_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
