#include "portal/token/revocation/denylist.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/application.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"
#include "portal/token/lifetime.h"

/* Each revoked id is one line of the list, and ids with the same text before their first dot form a
 * family. A line is stored as a struct mark. The limits keep the list within MARKS_MAX_BYTES: a
 * line has up to 92 bytes, and a family's wildcard up to 68. */
enum {
	MAX_LINES = 11000,
	MAX_EXTRA_LINES = 6000,	 /* lines other than the first of each family */
	CROWDED_FAMILIES = 4000, /* with this many families in the list, OWNER_FAMILIES applies */
	OWNER_FAMILIES = 500,	 /* an owner with this many families gets no more */
};

struct owner {
	const char *name; /* see marks_owner */
	size_t extra_lines;
};

/* A family with two or more lines, which are adjacent in the sorted list. */
struct family {
	size_t first; /* the index of its first line */
	size_t extra_lines;
	struct owner *owner;
};

/* ---- marks ---- */

static bool family_eq(const struct mark *x, const struct mark *y)
{
	const size_t n = strcspn(x->id, ".");

	/* Compare up to and including the first dot. An id without a dot has no family. */
	return x->id[n] && strncmp(x->id, y->id, n + 1) == 0;
}

/* Returns whether x lasts at least as long as y. An expiry of 0 means never. */
static bool mark_outlasts(const struct mark *x, const struct mark *y)
{
	return x->expires_s == 0 || (y->expires_s != 0 && x->expires_s >= y->expires_s);
}

/* Returns whether x makes y redundant, because it matches y's id and lasts at least as long. */
static bool mark_covers(const struct mark *x, const struct mark *y)
{
	if (!mark_outlasts(x, y))
		return false;
	return str_ends(x->id, ".*") ? strncmp(x->id, y->id, strlen(x->id) - 1) == 0
				     : str_eq(x->id, y->id);
}

/* Adds a mark unless it is redundant, and removes the marks that it makes redundant. */
static void list_add(struct arena *a, struct vec *list, struct mark *added)
{
	size_t kept = 0;

	vec_foreach (const struct mark *, m, list)
		if (mark_covers(m, added))
			return;
	vec_foreach (struct mark *, m, list)
		if (!mark_covers(added, m))
			list->at[kept++] = m;
	list->n = kept;
	vec_add(a, list, added);
}

/* ---- owners ---- */

/* Finds the owner of a mark from its id. The marks of deleted applications share one owner. */
static const char *owner_look_up(struct txn *t, const char *id)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *user = NULL;
	const char *name;
	enum key_type type;

	/* An id begins with the client id, which ends at "-" or "." and names the application. */
	if (client_id_parse(a, arena_dupn(a, id, strcspn(id, "-.")), &name, &type))
		user = application_owner(
			indexer_get(t->portal->applications, a, t->portal->ns, name));
	return marks_owner(t->arena, user ? user : "");
}

/* Fills in the owner of each mark that was stored without one. */
static void list_complete_owners(struct txn *t, const struct vec *list)
{
	const struct mark *previous = NULL;

	vec_foreach (struct mark *, m, list) {
		if (!m->owner)
			m->owner = previous && family_eq(previous, m) ? previous->owner
								      : owner_look_up(t, m->id);
		previous = m;
	}
}

static struct owner *owner_get(struct arena *a, struct vec *owners, const char *name)
{
	struct owner *added;

	vec_foreach (struct owner *, o, owners)
		if (str_eq(o->name, name))
			return o;
	added = arena_alloc(a, sizeof(*added));
	added->name = name;
	vec_add(a, owners, added);
	return added;
}

/* ---- compaction ---- */

/* Collects the families with several lines, and returns their total number of extra lines. */
static size_t families_find(struct arena *a, const struct vec *list, struct vec *ret)
{
	struct vec owners = { .n = 0 };
	struct family *f = NULL;
	size_t extra_lines = 0;

	for (size_t i = 1; i < list->n; i++) {
		const struct mark *m = list->at[i];

		if (!family_eq(list->at[i - 1], m)) {
			f = NULL;
			continue;
		}
		if (!f) {
			f = arena_alloc(a, sizeof(*f));
			*f = (struct family){ .first = i - 1,
				.owner = owner_get(a, &owners, m->owner) };
			vec_add(a, ret, f);
		}
		f->extra_lines++;
		f->owner->extra_lines++;
		extra_lines++;
	}
	return extra_lines;
}

/* Compares by the extra lines of the families' owners first, and then by their own. */
static bool family_is_larger(const struct family *x, const struct family *y)
{
	if (x->owner->extra_lines != y->owner->extra_lines)
		return x->owner->extra_lines > y->owner->extra_lines;
	return x->extra_lines > y->extra_lines;
}

/* Replaces a family's first line with its wildcard, and its other lines with NULL. The wildcard
 * must outlast every token of the family. For API keys, whose family ends in "k", it never expires,
 * because such keys may be valid forever. */
static void family_collapse(struct txn *t, struct vec *list, struct family *f)
{
	struct mark *wildcard = list->at[f->first];
	struct mark longest = { .expires_s = t->now_s + ACCESS_MAX_LIFE_S };

	for (size_t i = f->first; i <= f->first + f->extra_lines; i++) {
		if (mark_outlasts(list->at[i], &longest))
			longest = *(const struct mark *)list->at[i];
		list->at[i] = NULL;
	}
	wildcard->id =
		arena_printf(t->arena, "%.*s.*", (int)strcspn(wildcard->id, "."), wildcard->id);
	wildcard->expires_s = str_ends(wildcard->id, "k.*") ? 0 : longest.expires_s;
	list->at[f->first] = wildcard;
	f->owner->extra_lines -= f->extra_lines;
	f->extra_lines = 0;
}

/* Collapses families into wildcards until the list fits, beginning with the owner who has the most
 * extra lines. */
static void list_compact(struct txn *t, struct vec *list)
{
	struct vec families = { .n = 0 };
	size_t extra_lines = families_find(t->arena, list, &families);
	const size_t n_families = list->n - extra_lines;
	size_t kept = 0;

	while (extra_lines > MAX_EXTRA_LINES ||
		(extra_lines > 0 && n_families + extra_lines > MAX_LINES)) {
		struct family *largest = families.at[0];

		vec_foreach (struct family *, f, &families)
			if (family_is_larger(f, largest))
				largest = f;
		extra_lines -= largest->extra_lines;
		family_collapse(t, list, largest);
	}
	/* Close the gaps that family_collapse has left. */
	vec_foreach (struct mark *, m, list)
		if (m)
			list->at[kept++] = m;
	list->n = kept;
}

static bool marks_store(struct txn *t, const struct vec *added)
{
	struct vec list;

	if (added->n == 0)
		return true;
	if (!marks_copy(t, MARK_REVOKED, &list))
		return false;
	list_complete_owners(t, &list);
	vec_foreach (struct mark *, m, added)
		list_add(t->arena, &list, m);
	marks_sort(&list);
	list_compact(t, &list);
	return marks_write(t, MARK_REVOKED, &list);
}

bool denylist_add(struct txn *t, const struct application *app, const struct mark *marks, size_t n)
{
	struct vec added = { 0 };

	for (size_t i = 0; i < n; i++) {
		struct mark *m = arena_alloc(t->arena, sizeof(*m));

		*m = (struct mark){ .id = marks[i].id,
			.value = 1,
			.expires_s = marks[i].expires_s,
			.owner = marks_owner(t->arena, app->owner) };
		vec_add(t->arena, t->revocations ? t->revocations : &added, m);
	}
	return marks_store(t, &added);
}

void denylist_batch_begin(struct txn *t)
{
	t->revocations = arena_alloc(t->arena, sizeof(*t->revocations));
}

bool denylist_batch_end(struct txn *t)
{
	const struct vec *added = t->revocations;

	t->revocations = NULL;
	return marks_store(t, added);
}

/* ---- new families ---- */

bool denylist_has_family(struct txn *t, const char *family, bool *ret)
{
	int64_t value;

	if (!marks_get(t, MARK_REVOKED, arena_printf(t->arena, "%s.*", family), &value))
		return false;
	*ret = value != 0;
	return true;
}

bool denylist_has_room(struct txn *t, const char *user)
{
	const struct vec *list = marks_all(t, MARK_REVOKED);
	const char *owner = marks_owner(t->arena, user);
	const struct mark *previous = NULL;
	size_t all_families = 0;
	size_t owner_families = 0;

	if (!list)
		return false;
	vec_foreach (const struct mark *, m, list) {
		/* Count each family once, and ignore expired marks. */
		if (expiry_has_passed_everywhere(m->expires_s, t->now_s) ||
			(previous && family_eq(previous, m)))
			continue;
		all_families++;
		if (str_eq(m->owner, owner))
			owner_families++;
		previous = m;
	}
	return all_families < CROWDED_FAMILIES || owner_families < OWNER_FAMILIES;
}

bool denylist_require_room(struct txn *t, const char *user)
{
	if (denylist_has_room(t, user))
		return true;
	if (!t->incomplete)
		fault_reply(t, 429,
			"the applications of user \"%s\" have too many revocations (%d or more): try "
			"again when the revoked tokens and keys have expired",
			user, OWNER_FAMILIES);
	return false;
}
