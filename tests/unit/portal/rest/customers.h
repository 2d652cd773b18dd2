/* Applications and subscriptions of the caller that the test has set. */
#ifndef TESTS_UNIT_PORTAL_REST_CUSTOMERS_H
#define TESTS_UNIT_PORTAL_REST_CUSTOMERS_H

#include "tests/unit/portal/rest/scene.h"

#define PUBLISHER "/api/am/publisher/v1"
#define STORE "/api/am/store/v1"

static inline const char *application_add(struct scene *s)
{
	static int n;

	return text_of(
		ask(s, "POST", STORE "/applications", arena_printf(s->a, "{'name':'app %d'}", ++n))
			.json,
		"applicationId");
}

static inline struct answer subscribe(
	struct scene *s, const char *application, const char *api, const char *plan)
{
	return ask(s, "POST", STORE "/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s','throttlingPolicy':'%s'}",
			application, api, plan));
}

/* body: as for ask. */
static inline struct answer change(struct scene *s, struct answer subscribed, const char *body)
{
	return ask(s, "PUT",
		arena_printf(s->a, STORE "/subscriptions/%s",
			text_of(subscribed.json, "subscriptionId")),
		body);
}

/* As a publisher. action: the end of the path, with the beginning of a query. */
static inline void decide(struct scene *s, struct answer subscribed, const char *action)
{
	const struct caller before = scene_caller;

	as("pat", ROLE_PUBLISHER);
	assert_int_equal(ask(s, "POST",
				 arena_printf(s->a, PUBLISHER "/subscriptions/%s&subscriptionId=%s",
					 action, text_of(subscribed.json, "subscriptionId")),
				 NULL)
				 .status,
		200);
	scene_caller = before;
}

#endif
