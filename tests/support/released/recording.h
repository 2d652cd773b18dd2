/* The simulation without faults, and the files of tests/released that record or restore it. */
#ifndef TESTS_SUPPORT_RELEASED_RECORDING_H
#define TESTS_SUPPORT_RELEASED_RECORDING_H

#include "lib/base/str.h"
#include "tests/sim/inside.h"

#define RECORDINGS "tests/released"

enum {
	MAX_FILE = 16 * 1024 * 1024,
};

extern struct recording {
	const char *version; /* the folder in RECORDINGS that is tested or recorded */
	struct arena *arena;
	struct json *messages; /* all that were published since the setup */
	bool (*publish)(void *self, const struct bus_message *m, struct err *err);
} recording;

struct CMUnitTest;

#define SIMULATED(test) cmocka_unit_test_setup_teardown(test, recording_setup, recording_teardown)

/* Runs the tests once for each release, or with sanitizers only for the oldest and the newest,
 * because these make the simulation several times slower. Returns 0 if all tests of one or more
 * have passed. */
int recording_test_each(const struct CMUnitTest *tests, size_t n_tests);

int recording_setup(void **state);
int recording_teardown(void **state);
void recording_run_for(struct sim *s, int64_t us);
void recording_add_lines(struct str *s, struct arena *a, const struct json *list);
const char *recording_cluster_text(struct sim *s);
void recording_write(struct arena *a, const char *name, const char *text);
const struct json *recording_read(struct arena *a, const char *name);
/* Returns a copy of a recorded item's object. The recorded APIs use the article's token, so the
 * configuration gets the upgrade page's step for it, as if the release had already seen that edit.
 */
struct json *recording_object(struct arena *a, const struct json *item);
const struct json *recording_load_cluster(struct sim *s, const char *name);
struct json *recording_message_json(struct arena *a, const void *data, size_t n);

#endif
