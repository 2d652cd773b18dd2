/* The Event and the CloudEvent of an edit name its settings. */
#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/svc/service.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static struct str reports;

static bool reports_record(const struct world *w, struct plan *p, struct err *err)
{
	const bool ok = api_reconcile(w, p, err);

	vec_foreach (const struct plan_event *, e, &p->events)
		if (str_eq(e->reason, REASON_SETTINGS_EDITED))
			str_addf(&reports, "%s; ", e->message);
	vec_foreach (const struct plan_message *, m, &p->messages)
		if (json_get(m->data, "changed"))
			str_add(&reports, json_text(p->arena, json_get(m->data, "changed")));
	return ok;
}

/* Returns everything that is reported until the edit is rolled out. */
static const char *reports_of(struct served *s, const char *spec)
{
	const struct service *real = s->rt.service;
	struct service observed = *real;

	str_init(&reports, s->arena, 1000);
	observed.reconcile = reports_record;
	s->rt.service = &observed;
	served_spec(s, spec);
	sharing_settle(s);
	s->rt.service = real;
	served_says(s, "Ready", "True");
	return reports.ptr;
}

static void an_edit_is_reported_once_and_without_values(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = is_member ? sharing_with_member(a) : sharing_new(a);

		assert_string_equal(reports_of(s, "{'updateTimeStamp':'1'}"), "");
		assert_string_equal(reports_of(s, "{'timeoutSeconds':7}"),
			"the edit changes spec.timeoutSeconds; [\"timeoutSeconds\"]");
		served_document(s, "v2", "");
		assert_string_equal(reports_of(s, "{'timeoutSeconds':null,'maxBodySize':'1Mi'}"),
			"the edit changes spec.maxBodySize, spec.timeoutSeconds; "
			"[\"maxBodySize\",\"timeoutSeconds\"]");
		sharing_put_policy(s, "{'defaults':{'timeoutSeconds':9}}");
		assert_string_equal(reports_of(s, "{'updateTimeStamp':'2'}"), "");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_edit_is_reported_once_and_without_values),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
