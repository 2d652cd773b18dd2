/* The table of subjects, and the files that must agree with it. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/msg/subject.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static const char *const services[] = { "watcher", "security-svc", "ratelimit-svc", "endpoint-svc",
	"api-svc", "builder-svc", "portal-svc" };

static bool user_publishes(const char *user, enum subject s)
{
	return str_eq(subject_info(s)->publishers[0], user) ||
	       str_eq(subject_info(s)->publishers[1], user);
}

static const char *joined(struct arena *a, struct vec texts)
{
	const char *all = "";

	vec_foreach (const char *, text, &texts)
		all = arena_printf(a, "%s%s%s", all, *all ? " " : "", text);
	return all;
}

/* During an upgrade, a watcher of the previous release may set these filters at any time. */
static void consumers_have_the_filters_of_the_releases(void **state UNUSED)
{
	static const char *const released[][2] = {
		{ "security-svc", "cr.security.>" },
		{ "ratelimit-svc", "cr.ratelimiting.>" },
		{ "endpoint-svc", "cr.targetendpoint.>" },
		{ "api-svc", "cr.api.> cr.sharedgateway.> build.result.>" },
		{ "builder-svc", "build.request.> job.>" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_int_equal(subject_consumers(a).n, ARRAY_LEN(released));
	for (size_t i = 0; i < ARRAY_LEN(released); i++)
		assert_string_equal(joined(a, subject_filters(a, released[i][0])), released[i][1]);
}

/* filter ends in ".>". */
static bool filter_covers(struct arena *a, const char *filter, enum subject s)
{
	return str_starts(arena_printf(a, "%s.", subject_info(s)->prefix),
		arena_dupn(a, filter, strlen(filter) - 1));
}

static void each_message_reaches_its_consumer_and_no_other(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec consumers = subject_consumers(a);

	for (enum subject s = 0; subject_info(s)->type != MSG_CLOUD_EVENT; s++)
		vec_foreach (const char *, name, &consumers) {
			const struct vec filters = subject_filters(a, name);
			int matches = 0;

			vec_foreach (const char *, filter, &filters)
				matches += filter_covers(a, filter, s);
			assert_int_equal(matches, str_eq(subject_info(s)->consumer, name));
		}
}

/* const char *: the subjects that the user may publish on, without the API of JetStream. */
static struct vec permissions_read(struct arena *a, const char *conf, const char *user)
{
	const char *at = strstr(conf, arena_printf(a, "{ user: %s,", user));
	struct vec list = { 0 };
	const char *end;

	assert_non_null(at);
	at = strstr(at, "publish: [");
	end = strchr(at, ']');
	while ((at = strchr(at, '"')) && at < end) {
		const size_t n = strcspn(++at, "\"");

		if (*at != '$')
			vec_add(a, &list, arena_dupn(a, at, n));
		at += n + 1;
	}
	return list;
}

static void assert_permissions(struct arena *a, const char *conf, const char *user)
{
	const struct vec permissions = permissions_read(a, conf, user);
	bool is_permitted[SUBJECT_COUNT] = { false };

	vec_foreach (const char *, permission, &permissions) {
		bool is_used = false;

		for (enum subject s = 0; s < SUBJECT_COUNT; s++)
			if (filter_covers(a, permission, s))
				is_used = is_permitted[s] = true;
		if (!is_used)
			fail_msg("nats.conf: %s may publish on %s, which is no subject", user,
				permission);
	}
	for (enum subject s = 0; s < SUBJECT_COUNT; s++)
		if (is_permitted[s] != user_publishes(user, s))
			fail_msg("nats.conf: %s must%s be permitted to publish on %s.>", user,
				is_permitted[s] ? " not" : "", subject_info(s)->prefix);
}

static void the_bus_permits_each_user_its_subjects_and_no_others(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *conf = test_file(a, "deploy/bus/nats.conf", NULL);
	const struct vec consumers = subject_consumers(a);

	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		assert_permissions(a, conf, services[i]);
	assert_permissions(a, conf, "gateway");
	vec_foreach (const char *, name, &consumers)
		assert_non_null(strstr(
			conf, arena_printf(a, "\"$JS.API.CONSUMER.MSG.NEXT.WORK.%s\"", name)));
}

static void line_add(struct str *text, const char *verb, enum subject s)
{
	str_addf(text, " * %-10s %-16s %s.>\n", verb, msg_type_name(subject_info(s)->type),
		subject_info(s)->prefix);
}

static void each_main_lists_what_its_service_consumes_and_publishes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(services); i++) {
		const char *folder =
			str_eq(services[i], "portal-svc") ? "portal/server" : services[i];
		const char *path = arena_printf(a, "%s/main.c", folder);
		struct str text;

		str_init(&text, a, SIZE_MAX);
		str_add(&text, " *\n");
		for (enum subject s = 0; s < SUBJECT_COUNT; s++)
			if (str_eq(subject_info(s)->consumer, services[i]))
				line_add(&text, "consumes", s);
		for (enum subject s = 0; s < SUBJECT_COUNT; s++)
			if (user_publishes(services[i], s))
				line_add(&text, "publishes", s);
		str_add(&text, " */\n");
		if (!strstr(test_file(a, path, NULL), text.ptr))
			fail_msg("the first comment of %s must end with:\n%s", path, text.ptr);
	}
}

static void the_subject_gives_the_type_of_a_message(void **state UNUSED)
{
	assert_int_equal(subject_msg_type("build.request.shop.store"), MSG_BUILD_REQUESTED);
	assert_int_equal(subject_msg_type("build.result.image-ready.shop.store"), MSG_IMAGE_READY);
	assert_int_equal(subject_msg_type("build.result.failed.shop.store"), MSG_BUILD_FAILED);
	/* Progress of an API in namespace "failed". */
	assert_int_equal(subject_msg_type("build.result.failed.store"), MSG_RESOURCE_CHANGED);
	assert_int_equal(subject_msg_type("build.result.later.shop.store"), MSG_RESOURCE_CHANGED);
	assert_int_equal(subject_msg_type("evt.api.shop.store"), MSG_RESOURCE_CHANGED);
}

static void subjects_have_one_token_per_name(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(subject_token(a, "a.b.c"), "a_b_c");
	assert_string_equal(subject_token(a, "plain"), "plain");
	assert_string_equal(subject_token(a, ""), "");
	assert_string_equal(subject_for(a, "cr.api", "shop", "store.v1"), "cr.api.shop.store_v1");
	assert_string_equal(subject_for(a, "job", "shop", "x"), "job.shop.x");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(consumers_have_the_filters_of_the_releases),
		cmocka_unit_test(each_message_reaches_its_consumer_and_no_other),
		cmocka_unit_test(the_bus_permits_each_user_its_subjects_and_no_others),
		cmocka_unit_test(each_main_lists_what_its_service_consumes_and_publishes),
		cmocka_unit_test(the_subject_gives_the_type_of_a_message),
		cmocka_unit_test(subjects_have_one_token_per_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
