/* What a released gateway stored on the bus: the present one finds each caller's count there.
 *
 * tests/released/<version>/quotas.json has the batches of images/metered, the namespace's login,
 * and for each caller what the released gateway had left after a restart. */
#include <glob.h>
#include <libgen.h>

#include "gateway/core/auth/credentials.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/replica/datagram.h"
#include "gateway/shared/memory.h"
#include "gateway/usage/quota/ledger.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/released/image.h"
#include "tests/support/unit.h"

enum {
	COUNTERS = 1024,
	AFTER_ALL_WINDOWS_S = 400 * 86400,
};

struct replay {
	struct arena *arena;
	const struct json *file;
	const struct json *caller;
	struct core_counters counters;
	const char *contract;
	struct core *core;
};

static void no_lock(void *arg UNUSED)
{
}

static const unsigned char *secret_derive(const struct replay *r, const char *log)
{
	const char *key = json_get_str(json_get(r->file, "login"), "key");
	struct datagram_keys *keys = datagram_keys_new(key, strlen(key), log);
	unsigned char *secret = arena_alloc(r->arena, WINDOW_SECRET_BYTES);

	datagram_window_secret(keys, secret);
	datagram_keys_free(keys);
	return secret;
}

static void counters_init(struct replay *r)
{
	void *memory = arena_alloc(r->arena, window_table_bytes(COUNTERS));
	const unsigned char *secret = secret_derive(r, json_get_str(r->file, "replicas"));

	r->counters = (struct core_counters){ .table = window_table_init(memory, COUNTERS, secret),
		.plans_secret = secret_derive(r, QUOTA_PLANS_LOG),
		.lock = no_lock,
		.unlock = no_lock };
}

static void gateway_start(struct replay *r)
{
	struct arena *a = r->arena;
	const char *text = r->contract;
	struct err err;
	const struct contract *c = contract_load(a, text, strlen(text), &err);
	struct credentials *credentials = credentials_new(a, c);

	for (size_t i = 0; i < c->n_schemes; i++) {
		text = json_get_str(json_get(r->file, "credentials"), c->schemes[i].security);
		assert_true(credential_set_read(
			a, c->schemes[i].type, text, strlen(text), &credentials->sets[i], &err));
	}
	r->core = core_new(c, &(struct core_options){ .counters = &r->counters });
	core_set_credentials(r->core, credentials);
}

static void log_read(struct replay *r, const char *member, uint32_t log_id)
{
	struct core_counters counters = r->counters;

	counters.log_id = log_id;
	struct ledger *ledger = ledger_new(&counters);

	json_foreach (text, json_get(r->file, member)) {
		size_t n;
		const void *bytes =
			base64_decode(r->arena, json_str(text), strlen(json_str(text)), &n);

		ledger_append(ledger, (struct span){ bytes, n });
	}
	ledger_merge(ledger, json_get_int(json_at(json_get(r->file, "callers"), 0), "now", 0));
	ledger_free(ledger);
}

static void batches_read(struct replay *r)
{
	log_read(r, "batches", 0);
	log_read(r, "planBatches", WINDOW_PLANS_LOG_ID);
}

static bool header_of(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const struct replay *r = arg;

	if (!str_eq(name, json_get_str(r->caller, "header")))
		return false;
	*ret = span_of(json_get_str(r->caller, "value"));
	*ret_n = 1;
	return true;
}

static struct verdict_limit call(struct replay *r, const struct json *caller, int64_t later_s)
{
	const struct core_request request = { .method = METHOD_GET,
		.method_name = span_of("GET"),
		.target = span_of(json_get_str(caller, "path")),
		.client = span_of("127.0.0.1"),
		.header = header_of,
		.arg = r,
		.now_s = json_get_int(caller, "now", 0) + later_s };
	struct verdict v;

	r->caller = caller;
	core_decide(r->core, r->arena, &request, &v);
	assert_int_equal(v.status, 200);
	return v.limit;
}

static void recordings_check(void (*check)(struct replay *))
{
	glob_t files;

	assert_int_equal(glob("tests/released/*/quotas.json", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *text = test_file(a, files.gl_pathv[i], NULL);
		struct err err;
		struct replay r = { .arena = a, .file = json_parse(a, text, strlen(text), &err) };

		assert_true(json_len(json_get(r.file, "callers")) > 0);
		r.contract = released_image_compile(
			a, arena_printf(a, "%s/images/metered", dirname(files.gl_pathv[i])));
		counters_init(&r);
		gateway_start(&r);
		check(&r);
		core_free(r.core);
	}
	globfree(&files);
}

static void counts_check(struct replay *r)
{
	batches_read(r);
	json_foreach (caller, json_get(r->file, "callers")) {
		const struct verdict_limit limit = call(r, caller, 0);

		assert_true(limit.count - limit.remaining > json_get_int(caller, "calls", 0));
		assert_int_equal(limit.remaining, json_get_int(caller, "remaining", 0));
		assert_int_equal(limit.reset_s, json_get_int(caller, "reset", 0));
	}
}

static void each_caller_keeps_its_count_and_the_end_of_its_window(void **state UNUSED)
{
	recordings_check(counts_check);
}

static void login_check(struct replay *r)
{
	const struct json *login = json_get(r->file, "login");
	const char *user = bus_quota_user(r->arena, json_get_str(r->file, "namespace"));

	assert_string_equal(user, json_get_str(login, "username"));
	assert_string_equal(bus_derive(r->arena, json_get_str(r->file, "gatewayKey"), user),
		json_get_str(login, "password"));
}

static void a_namespace_keeps_its_login(void **state UNUSED)
{
	recordings_check(login_check);
}

static void late_batches_check(struct replay *r)
{
	const struct json *callers = json_get(r->file, "callers");

	json_foreach (caller, callers) {
		struct verdict_limit before, after;

		core_free(r->core);
		counters_init(r);
		gateway_start(r);
		batches_read(r);
		before = call(r, caller, 0);

		core_free(r->core);
		counters_init(r);
		gateway_start(r);
		(void)call(r, caller, 0);
		(void)call(r, caller, 0); /* marks the counter as searched */
		batches_read(r);
		after = call(r, caller, 0);
		assert_int_equal(after.count, before.count);
		assert_int_equal(after.remaining, before.remaining - 2);
	}
}

static void calls_before_the_bus_is_reached_add_to_the_stored_ones(void **state UNUSED)
{
	recordings_check(late_batches_check);
}

static int64_t calls_counted_later(struct replay *r, const char *path, const char *key)
{
	struct json *caller = json_dup(r->arena, json_at(json_get(r->file, "callers"), 0));
	struct verdict_limit limit;

	json_set_str(r->arena, caller, "path", path);
	json_set_str(r->arena, caller, "header", "api_key");
	json_set_str(r->arena, caller, "value", key);
	limit = call(r, caller, AFTER_ALL_WINDOWS_S);
	return limit.count - limit.remaining;
}

static void namesakes_check(struct replay *r)
{
	batches_read(r);
	assert_int_equal(
		calls_counted_later(r, "/metered/orders/1", "test-value-of-partners-job"), 1);
	assert_int_equal(calls_counted_later(r, "/metered/orders/1", "test-value-of-staff-job"), 1);
	assert_int_equal(calls_counted_later(r, "/metered/orders", "test-value-of-staff-job"), 2);
}

static void consumers_of_two_securities_count_apart_from_the_next_window(void **state UNUSED)
{
	recordings_check(namesakes_check);
}

static void rename_check(struct replay *r)
{
	static const char key[] = "test-value-of-partners-shop";
	char *renamed = arena_dup(r->arena, r->contract);

	for (char *at = renamed; (at = strstr(at, "{id}"));)
		at[1] = 'x';
	assert_string_not_equal(renamed, r->contract);
	r->contract = renamed;
	for (int64_t calls = 1; calls <= 2; calls++) {
		assert_int_equal(calls_counted_later(r, "/metered/orders/1", key), calls);
		assert_int_equal(calls_counted_later(r, "/metered/invoices/1", key), calls);
		core_free(r->core);
		gateway_start(r);
	}
}

static void a_renamed_path_parameter_keeps_the_count(void **state UNUSED)
{
	recordings_check(rename_check);
}

static void addresses_check(struct replay *r)
{
	size_t marked = 0;

	json_foreach (caller, json_get(r->file, "callers"))
		(void)call(r, caller, 0);
	for (size_t i = 0; i < window_entries(r->counters.table); i++)
		marked += window_key_is_address(&window_at(r->counters.table, i)->key);
	assert_int_equal(marked, 3); /* per claim without a token, per address, Unauthenticated */
}

static void only_the_counters_of_addresses_are_marked(void **state UNUSED)
{
	recordings_check(addresses_check);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_caller_keeps_its_count_and_the_end_of_its_window),
		cmocka_unit_test(a_namespace_keeps_its_login),
		cmocka_unit_test(calls_before_the_bus_is_reached_add_to_the_stored_ones),
		cmocka_unit_test(consumers_of_two_securities_count_apart_from_the_next_window),
		cmocka_unit_test(a_renamed_path_parameter_keeps_the_count),
		cmocka_unit_test(only_the_counters_of_addresses_are_marked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
