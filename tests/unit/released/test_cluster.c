/* The present operator takes over the cluster of each release: it understands the statuses,
 * finishes a build that was running, and reconciles the objects of the release's messages. */
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/released/cluster.h"
#include "tests/support/released/recording.h"
#include "tests/support/unit.h"

static bool is_first_about_its_object(const struct json *message)
{
	json_foreach (m, recording.messages)
		if (str_eq(json_get_str(m, "subject"), json_get_str(message, "subject")))
			return m == message;
	return false;
}

/* The report about the configuration changes, because verifyHostname has a new default, and so do
 * compiled Securities (see policy_without_additions). An upgrade step creates apim-config. */
static bool wake_is_expected(const struct json *wake)
{
	json_foreach (ref, json_get(wake, "moved"))
		if (!str_ends(json_str(ref), "/operator-status\"") &&
			!str_ends(json_str(ref), "/apim-config\"") &&
			!str_ends(json_str(ref), "-security\""))
			return false;
	return true;
}

/* The watcher understands what statuses recorded of inputs and children: an API is woken because of
 * the upgrade alone. Later wakes follow from what its reconcile changed. */
static void nothing_differs_from_what_statuses_record(void **state)
{
	struct sim *s = *state;

	(void)recording_load_cluster(s, "settled.json");
	recording_run_for(s, SETTLE_US);
	assert_true(s->bus.has_topology);
	json_foreach (m, recording.messages)
		if (is_first_about_its_object(m) &&
			!str_starts(json_get_str(m, "subject"), "job.") &&
			!wake_is_expected(json_get(m, "wake")))
			fail_msg("%s: %s", json_get_str(m, "subject"),
				json_get_str(json_get(m, "wake"), "cause"));
}

static void a_build_under_way_is_finished(void **state)
{
	struct sim *s = *state;

	(void)recording_load_cluster(s, "building.json");
	recording_run_for(s, SETTLE_US);
	cluster_assert_ready(s);
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_JOB])
		if (x->json && !json_path(x->json, "status", "succeeded", NULL))
			fail_msg("%s has not ended", ref_text(s->arena, x->ref));
}

/* Messages that no service has taken yet. */
static size_t untaken(const struct sim *s)
{
	size_t n = 0;

	for (size_t i = 0; i < s->bus.n_consumers; i++)
		vec_foreach (const struct js_pending *, p, &s->bus.consumers[i].pending)
			n += p->attempts == 0;
	return n;
}

/* The released wakes make each service look at each object. The simulation ends with a violation
 * when a service cannot read one. */
static void every_object_is_reconciled(void **state)
{
	struct sim *s = *state;
	const struct json *file = recording_load_cluster(s, "settled.json");

	js_ensure_topology(&s->bus);
	json_foreach (m, recording_read(s->arena, "messages.json")) {
		const char *text = json_get_str(m, "bytes");
		struct bus_message x = { .subject = json_get_str(m, "subject") };

		if (!text)
			continue;
		x.data = base64_decode(s->arena, text, strlen(text), &x.n);
		assert_true(js_publish(&s->bus, &x, s->now_us));
	}
	assert_true(untaken(s) > 0);
	recording_run_for(s, SETTLE_US);
	assert_int_equal(untaken(s), 0);
	cluster_assert_ready(s);
	cluster_assert_taken_over(s, file);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SIMULATED(nothing_differs_from_what_statuses_record),
		SIMULATED(a_build_under_way_is_finished),
		SIMULATED(every_object_is_reconciled),
	};

	return recording_test_each(tests, ARRAY_LEN(tests));
}
