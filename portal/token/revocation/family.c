#include "portal/token/revocation/family.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"

struct family family_of(const char *id)
{
	const size_t n = strnlen(id, KEY_ID_CHARACTERS);
	struct family f = { .number = 0 };
	char *end;

	memcpy(f.client, id, n);
	if (id[n] == '-') {
		f.number = strtoll(id + n + 1, &end, 10);
		f.is_api_key = *end == 'k';
	}
	return f;
}

const char *family_text(struct arena *a, struct family f)
{
	if (f.number == 0)
		return arena_printf(a, "%s%s", f.client, f.is_api_key ? "-k" : "");
	return arena_printf(a, "%s-%lld%s", f.client, (long long)f.number, f.is_api_key ? "k" : "");
}

bool family_is_related(struct family x, struct family y)
{
	return x.is_api_key == y.is_api_key && str_eq(x.client, y.client);
}

int64_t expiry_later(int64_t x_s, int64_t y_s)
{
	if (x_s == 0 || y_s == 0)
		return 0;
	return x_s > y_s ? x_s : y_s;
}

/* ---- ranges ---- */

bool mark_is_range(const struct mark *m)
{
	return str_eq(strchr(m->id, '.'), ".*");
}

struct mark range_make(struct arena *a, struct family first, int64_t n, int64_t expires_s)
{
	return (struct mark){ arena_printf(a, "%s.*", family_text(a, first)), n, expires_s };
}

static int64_t range_end(const struct mark *m)
{
	return family_of(m->id).number + m->value;
}

int64_t ranges_end(const struct marks *marks, struct family f)
{
	int64_t end = 0;

	vec_foreach (const struct mark *, m, &marks->list)
		if (mark_is_range(m) && family_is_related(family_of(m->id), f) &&
			range_end(m) > end)
			end = range_end(m);
	return end;
}

/* Extends a range by another, and returns true, if the two overlap or are adjacent. */
static bool range_absorb(struct arena *a, struct mark *range, const struct mark *other)
{
	const struct family x = family_of(range->id);
	const struct family y = family_of(other->id);
	const struct family first = x.number < y.number ? x : y;
	const int64_t end = range_end(range_end(range) > range_end(other) ? range : other);

	if (!family_is_related(x, y) || end - first.number > range->value + other->value)
		return false;
	*range = range_make(a, first, end - first.number, range->expires_s);
	return true;
}

/* ---- marks ---- */

static bool mark_revokes(const struct mark *m, const char *id)
{
	if (mark_is_range(m)) {
		const struct family first = family_of(m->id);
		const struct family f = family_of(id);

		return family_is_related(first, f) && f.number >= first.number &&
		       f.number < range_end(m);
	}
	return str_ends(m->id, ".*") ? strncmp(m->id, id, strlen(m->id) - 1) == 0
				     : str_eq(m->id, id);
}

bool marks_revoke(const struct marks *marks, const char *id)
{
	vec_foreach (const struct mark *, m, &marks->list)
		if (mark_revokes(m, id))
			return true;
	return false;
}

void marks_merge(struct arena *a, struct marks *marks, struct mark added)
{
	size_t kept = 0;

	vec_foreach (struct mark *, m, &marks->list)
		if (!mark_is_range(&added) && mark_revokes(m, added.id)) {
			m->expires_s = expiry_later(m->expires_s, added.expires_s);
			return;
		}
	vec_foreach (struct mark *, m, &marks->list) {
		const bool are_ranges = mark_is_range(m) && mark_is_range(&added);

		if (are_ranges ? range_absorb(a, &added, m) : mark_revokes(&added, m->id))
			added.expires_s = expiry_later(m->expires_s, added.expires_s);
		else
			marks->list.at[kept++] = m;
	}
	marks->list.n = kept;
	vec_add(a, &marks->list, memcpy(arena_alloc(a, sizeof(added)), &added, sizeof(added)));
}
