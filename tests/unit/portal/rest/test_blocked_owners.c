/* Teams and transfers are no way around a blocked subscription. tests/access has the plain cases.
 */
#include "tests/unit/portal/rest/identity.h"

#define APPLICATIONS "/api/am/store/v1/applications"

static void as_member(struct scene *s, const char *user)
{
	as(user, ROLE_SUBSCRIBER);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "hr"));
}

/* Subscribes a new application of that owner, and returns the subscription's status. */
static const char *attempt(struct scene *s, const char *owner, const char *api)
{
	const struct answer app = ask(s, "POST", APPLICATIONS,
		arena_printf(s->a, "{'name':'try%zu','owner':'%s'}",
			indexer_count(s->portal.applications), owner));
	const char *id = text_of(app.json, "applicationId");
	const struct subscriber who = { id, subscription_make(s, id, api) };

	return text_of(subscription_ask(s, "GET", who).json, "status");
}

static int give_to_team(struct scene *s, struct subscriber who)
{
	return ask(s, "POST",
		arena_printf(s->a,
			"/api/am/admin/v0.16/applications/%s/change-owner?owner=group:hr",
			who.application),
		NULL)
		.status;
}

static void blocked_user_needs_approval_for_a_team_but_its_other_members_do_not(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	subscription_act(s, "block", subscriber_new(s, "ann", id));
	as_member(s, "ann");
	assert_string_equal(attempt(s, "group:hr", id), "ON_HOLD");
	assert_string_equal(attempt(s, "ann", deploy(s, "staging", "v1", "")), "UNBLOCKED");
	as_member(s, "bob");
	assert_string_equal(attempt(s, "group:hr", id), "UNBLOCKED");
}

static void giving_the_application_away_lifts_no_block(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);

	subscription_act(s, "block", ann);
	as_member(s, "ann");
	assert_int_equal(give_to_team(s, ann), 200);
	assert_string_equal(attempt(s, "ann", id), "ON_HOLD");
}

static void blocked_team_is_not_given_an_active_subscription(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);

	subscription_act(s, "block", subscriber_new(s, "group:hr", id));
	as_member(s, "ann");
	assert_int_equal(give_to_team(s, ann), 403);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(blocked_user_needs_approval_for_a_team_but_its_other_members_do_not),
		SCENE_TEST(giving_the_application_away_lifts_no_block),
		SCENE_TEST(blocked_team_is_not_given_an_active_subscription),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
