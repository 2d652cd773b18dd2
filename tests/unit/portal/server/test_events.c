#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/server/events.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

/* The bus refuses other headers, and all later events would wait behind this one. */
static void subject_with_any_letter_is_a_valid_header(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct events *events = events_new();
	struct memory memory;
	struct clock_ops clock;
	struct bus_ops bus;

	memory_init(&memory, a);
	clock = memory_clock(&memory);
	bus = memory_bus(&memory);
	events_add(events,
		&(struct txn_event){
			"application.created", "ann/Café 5%", json_object(a), NULL, false },
		&clock);
	events_publish(events, &bus, 1);
	assert_string_equal(
		((struct bus_message *)memory.published.at[0])->ce_subject, "ann/Caf%C3%A9%205%25");
	events_free(events);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(subject_with_any_letter_is_a_valid_header),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
