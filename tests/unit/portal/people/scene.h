/* Requests to handlers of the people part, over an API server in memory. */
#ifndef TESTS_UNIT_PORTAL_PEOPLE_SCENE_H
#define TESTS_UNIT_PORTAL_PEOPLE_SCENE_H

#include "lib/base/arena.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "tests/support/keyring.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

struct scene {
	struct arena *a;
	struct memory memory;
	struct kube_ops kube;
	struct clock_ops clock;
	struct portal portal;
	struct web_request request;
	const struct router *router;
	struct fetch_ops fetch; /* to the OpenID provider */
};

static inline int scene_begin(void **state)
{
	struct arena *a = arena_new();
	struct scene *s = arena_alloc(a, sizeof(*s));

	s->a = a;
	memory_init(&s->memory, a);
	s->kube = memory_kube(&s->memory);
	s->clock = memory_clock(&s->memory);
	s->request = (struct web_request){ .method = "GET", .path = "/", .body = "" };
	portal_init(&s->portal, "wso2", "wso2-system", "https://portal");
	keyring_put(&s->memory, &s->portal);
	*state = s;
	return 0;
}

static inline int scene_end(void **state)
{
	struct scene *s = *state;

	portal_fini(&s->portal);
	arena_free(s->a);
	return 0;
}

static inline struct txn scene_run(struct scene *s, txn_fn *handler)
{
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.request = &s->request,
		.router = s->router,
		.clock = &s->clock,
		.fetch = &s->fetch,
		.now_s = s->memory.now_ms / 1000 };

	txn_run(&t, handler, &s->kube);
	return t;
}

#endif
