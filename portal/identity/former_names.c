#include "portal/identity/former_names.h"

#include "lib/base/arena.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/coverage.h"
#include "portal/token/lifetime.h"

enum {
	MIN_NAMES = 20,	  /* the latest are always kept, for the keys that gateways issue */
	MAX_NAMES = 1000, /* beyond this, the oldest go even if they are in use */
	MARGIN_S = 3600,  /* replicas see a release at different times */
};

struct usage {
	const struct vec *names; /* struct former_name * */
	bool *is_used;		 /* for each name */
};

/* Marks the names that the document had when the application's API keys were issued. */
static void keys_mark(void *arg, const struct application *app)
{
	const struct usage *u = arg;
	int64_t since_s = 0;

	for (size_t i = 0; i < u->names->n; i++) {
		const struct former_name *name = u->names->at[i];

		vec_foreach (const struct long_key *, k, &app->long_keys)
			if (k->issued_s >= since_s - MARGIN_S &&
				k->issued_s <= name->until_s + MARGIN_S)
				u->is_used[i] = true;
		since_s = name->until_s;
	}
}

static struct vec names_prune(struct txn *t, const struct document_identity *d)
{
	const size_t n = d->former_names.n;
	struct usage u = { &d->former_names, arena_alloc(t->arena, n * sizeof(bool)) };
	const struct entry *e = n > MIN_NAMES ? catalog_by_id(t->portal->catalog, d->id) : NULL;
	struct vec kept = { 0 };

	if (e) {
		applications_each_subscribed(t->portal->applications, NULL, e, keys_mark, &u);
		applications_each_spared(t, e, keys_mark, &u);
	}
	for (size_t i = n > MAX_NAMES ? n - MAX_NAMES : 0; i < n; i++) {
		struct former_name *name = arena_alloc(t->arena, sizeof(*name));
		bool may_have_tokens;

		*name = *(const struct former_name *)d->former_names.at[i];
		if (name->until_s == 0)
			name->until_s = t->now_s;
		may_have_tokens = t->now_s <= name->until_s + ACCESS_MAX_LIFE_S + MARGIN_S;
		if (!e || i + MIN_NAMES >= n || may_have_tokens || u.is_used[i])
			vec_add(t->arena, &kept, name);
	}
	return kept;
}

struct api_identity former_names_prune(struct txn *t, const struct api_identity *api)
{
	struct api_identity pruned = *api;

	pruned.documents = (struct vec){ 0 };
	vec_foreach (const struct document_identity *, d, &api->documents) {
		struct document_identity *copy = arena_alloc(t->arena, sizeof(*copy));

		*copy = *d;
		copy->former_names = names_prune(t, d);
		vec_add(t->arena, &pruned.documents, copy);
	}
	return pruned;
}
