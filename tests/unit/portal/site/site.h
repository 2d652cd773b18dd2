/* Requests to the routes of the pages, by a caller that the test sets. */
#ifndef TESTS_UNIT_PORTAL_SITE_SITE_H
#define TESTS_UNIT_PORTAL_SITE_SITE_H

#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/site/site.h"
#include "tests/unit/portal/people/scene.h"

#define APIS "/api/portal/v1/apis"

static struct caller caller;

static inline bool identify(struct txn *t)
{
	t->caller = caller;
	return true;
}

static inline int site_setup(void **state)
{
	static const struct route_table *const tables[] = { &site_routes };
	static const struct router router = { tables, 1, identify };

	scene_begin(state);
	((struct scene *)*state)->router = &router;
	caller = (struct caller){ .user = "ann", .role = ROLE_SUBSCRIBER };
	return 0;
}

static inline void put(struct scene *s, const char *text)
{
	struct ref r = ref_of(json_format(s->a, text));

	memory_put(&s->memory, text);
	portal_cache_object(&s->portal, r, memory_get(&s->memory, r.kind, r.ns, r.name));
}

static inline const struct json *reply_of(struct scene *s, struct txn *t)
{
	struct err err;
	const struct json *v = json_parse(s->a, t->response.body, t->response.body_n, &err);

	assert_non_null(v);
	return v;
}

static inline struct txn site_get(struct scene *s, const char *path)
{
	s->request = (struct web_request){ .method = "GET", .path = path, .body = "" };
	return scene_run(s, router_handle);
}

static inline const char *text_at(struct scene *s, const char *path)
{
	const struct txn t = site_get(s, path);

	assert_int_equal(t.response.status, 200);
	return arena_dupn(s->a, t.response.body, t.response.body_n);
}

#endif
