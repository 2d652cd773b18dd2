/* What a released bus-access gave to an EventSubscriber: user, password and stream stay its own.
 *
 * tests/released/<version>/subscriber.json has the object, its Secret, and the stream's path in the
 * server's store. */
#include <glob.h>

#include "bus-access/access.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static void recording_check(const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;
	size_t n;
	const char *text = test_file(a, path, &n);
	const struct json *file = json_parse(a, text, n, &err);
	const struct options options = { .nats_password = json_get_str(file, "busAccessPassword") };
	const struct access access = { .arena = a, .options = &options };
	const struct account account = account_of(&access, json_get(file, "subscriber"));
	const struct json *secret = json_get(file, "secret");

	assert_string_equal(account.user, json_get_str(secret, "NATS_USER"));
	assert_string_equal(account.password, json_get_str(secret, "NATS_PASSWORD"));
	assert_string_equal(arena_printf(a, "./jetstream/%s/streams/EVT", account.name),
		json_get_str(file, "stream"));
}

static void a_subscriber_keeps_its_password_and_stream(void **state UNUSED)
{
	glob_t files;

	assert_int_equal(glob("tests/released/*/subscriber.json", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		recording_check(files.gl_pathv[i]);
	globfree(&files);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_subscriber_keeps_its_password_and_stream),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
