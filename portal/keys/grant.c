#include "portal/keys/grant.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"

enum {
	MAX_USER_MARKS = 500,
};

/* Returns the id of a user's cutoff mark. Its value is a time, and all of the user's grants that
 * expire up to that time count as ended. */
static const char *cutoff_id(struct txn *t, const char *user)
{
	return arena_printf(t->arena, "user:%s", marks_owner(t->arena, user));
}

/* Returns the highest value that the user's own marks or the shared ones have for the id, or 0. */
static int64_t mark_value(const struct marks *own, const struct vec *shared, const char *id)
{
	const int64_t value = marks_shared_value(shared, id);

	vec_foreach (const struct mark *, m, &own->list)
		if (str_eq(m->id, id) && m->value > value)
			return m->value;
	return value;
}

bool grant_get_mark(struct txn *t, const struct json *grant, int64_t *ret)
{
	const char *user = json_get_str(grant, "user");
	const struct vec *shared = marks_shared(t, MARK_GRANT);
	struct marks own;

	if (!shared || !marks_open(t, MARK_GRANT, user, &own))
		return false;
	*ret = mark_value(&own, shared, json_get_str(grant, "grant"));
	if (json_get_int(grant, "end", 0) <= mark_value(&own, shared, cutoff_id(t, user)))
		*ret = MARK_ENDED;
	return true;
}

static int by_expiry(const void *x, const void *y)
{
	const struct mark *const *a = x;
	const struct mark *const *b = y;

	return ((*a)->expires_s > (*b)->expires_s) - ((*a)->expires_s < (*b)->expires_s);
}

/* Ends the older half of one user's grants, by replacing their marks with a single cutoff mark. Any
 * earlier cutoff mark is dropped too, because the new one covers it. */
static void grants_halve(struct txn *t, const char *user, struct vec *user_marks)
{
	struct mark *cutoff;
	size_t kept = 0;

	qsort(user_marks->at, user_marks->n, sizeof(*user_marks->at), by_expiry);
	/* Turn the median mark into the cutoff mark. */
	cutoff = user_marks->at[user_marks->n / 2];
	cutoff->id = cutoff_id(t, user);
	cutoff->value = cutoff->expires_s;
	vec_foreach (struct mark *, m, user_marks)
		if (m == cutoff || m->expires_s > cutoff->expires_s)
			user_marks->at[kept++] = m;
	user_marks->n = kept;
}

bool grant_set_mark(struct txn *t, const struct json *grant, int64_t value)
{
	struct mark added = { .id = json_get_str(grant, "grant"),
		.value = value,
		.expires_s = json_get_int(grant, "end", 0) };
	const char *user = json_get_str(grant, "user");
	struct vec kept = { .n = 0 };
	struct marks own;
	int64_t before;

	if (!grant_get_mark(t, grant, &before))
		return false;
	if (before == MARK_ENDED)
		return true;
	if (!marks_open(t, MARK_GRANT, user, &own))
		return false;
	marks_drop_expired(&own, t->now_s);
	vec_foreach (struct mark *, m, &own.list)
		if (!str_eq(m->id, added.id))
			vec_add(t->arena, &kept, m);
	vec_add(t->arena, &kept, &added);
	if (kept.n > MAX_USER_MARKS)
		grants_halve(t, user, &kept);
	own.list = kept;
	marks_write(t, &own);
	return true;
}
