#include "portal/people/binding.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/settings.h"

struct search {
	struct txn *t;
	const char *issuer;
	const char *subject;
	const char *quoted_subject; /* the subject as a JSON string, for a quick search */
	const char *user;	    /* the result */
};

static const char *object_name(struct arena *a, const char *user)
{
	return arena_printf(a, "portal-user-%.32s", sha256_hex(a, user, strlen(user)));
}

const char *binding_object(struct txn *t, const char *user)
{
	return object_name(t->arena, user);
}

static struct binding binding_decode(const struct json *object)
{
	const struct json *data = json_get(object, "data");

	return (struct binding){ json_get_str(data, "user"), json_get_str(data, "issuer"),
		json_get_str(data, "subject"), json_get_str(data, "email"),
		json_get_str(data, "publisherGroup"), json_get_str(data, "groups"), object };
}

bool binding_get(struct txn *t, const char *user, struct binding *ret)
{
	const struct json *object;

	if (!settings_get(t, KIND_CONFIG_MAP, binding_object(t, user), &object))
		return false;
	*ret = binding_decode(object);
	ret->user = object ? user : NULL;
	return true;
}

struct binding binding_watched(struct txn *t, struct arena *a, const char *user)
{
	return binding_decode(
		indexer_get(t->portal->settings, a, t->portal->ns, object_name(a, user)));
}

struct vec binding_groups(struct arena *a, const struct binding *b, struct vec copy)
{
	struct err ignored;

	if (!b->groups)
		return b->user ? copy : (struct vec){ .n = 0 };
	return json_texts(a, json_parse(a, b->groups, strlen(b->groups), &ignored));
}

bool binding_is_local(const struct binding *b)
{
	return b->user && !b->issuer;
}

bool binding_is_for(const struct binding *b, const char *issuer, const char *subject)
{
	return b->subject && str_eq(b->issuer, issuer) && str_eq(b->subject, subject);
}

/* Sets s->user and stops the iteration if the cached ConfigMap is the binding of the wanted issuer
 * and subject. */
static bool search_step(void *arg, const char *text, size_t n)
{
	struct search *s = arg;
	const struct json *object;
	struct err impossible;
	struct binding b;

	if (!memmem(text, n, s->quoted_subject, strlen(s->quoted_subject)))
		return true;
	object = json_parse(s->t->arena, text, n, &impossible);
	b = binding_decode(object);
	if (b.user && binding_is_for(&b, s->issuer, s->subject) &&
		str_eq(ref_of(object).name, binding_object(s->t, b.user)))
		s->user = b.user;
	return !s->user;
}

bool binding_find(struct txn *t, const char *issuer, const char *subject, struct binding *ret)
{
	struct search s = { t, issuer, subject, json_text(t->arena, json_string(t->arena, subject)),
		NULL };

	*ret = (struct binding){ .user = NULL };
	indexer_each(t->portal->settings, NULL, search_step, &s);
	/* Finding no binding is not a failure. If the cache has one, read it again: a ConfigMap
	 * without the portal's label is not watched, so its cached copy may be stale. */
	return !s.user || binding_get(t, s.user, ret);
}

struct publishers {
	struct txn *t;
	struct vec bindings;
};

static bool publisher_add(void *arg, const char *text, size_t n)
{
	struct publishers *all = arg;
	struct arena *a = all->t->arena;
	struct err impossible;
	struct binding *b;

	if (!memmem(text, n, "\"publisherGroup\"", strlen("\"publisherGroup\"")))
		return true;
	b = arena_alloc(a, sizeof(*b));
	*b = binding_decode(json_parse(a, text, n, &impossible));
	if (b->user && b->publisher_group &&
		str_eq(ref_of(b->object).name, binding_object(all->t, b->user)))
		vec_add(a, &all->bindings, b);
	return true;
}

struct vec bindings_of_publishers(struct txn *t)
{
	struct publishers all = { .t = t };

	indexer_each(t->portal->settings, NULL, publisher_add, &all);
	return all.bindings;
}

void binding_write(struct txn *t, const struct binding *b)
{
	txn_put_config_map(t, b->object, binding_object(t, b->user),
		json_format(t->arena,
			"{'user':%s,'issuer':%s,'subject':%s,'email':%s,'publisherGroup':%s,'groups':%s}",
			b->user, b->issuer, b->subject, b->email, b->publisher_group, b->groups));
}
