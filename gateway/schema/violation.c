#include "gateway/schema/violation.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_TEXT = VIOLATIONS_MAX * 4096,
};

void violations_add(struct arena *a, struct violations *list, struct violation v)
{
	violations_add_caused(a, list, v, (struct violation_cause){ 0 });
}

void violations_add_caused(
	struct arena *a, struct violations *list, struct violation v, struct violation_cause cause)
{
	if (list->n == VIOLATIONS_MAX)
		return;
	for (size_t i = 0; i < list->n; i++)
		if (str_eq(list->at[i].place, v.place) && str_eq(list->at[i].text, v.text))
			return;
	if (!list->at) {
		list->at = arena_alloc(a, VIOLATIONS_MAX * sizeof(*list->at));
		list->causes = arena_alloc(a, VIOLATIONS_MAX * sizeof(*list->causes));
	}
	list->causes[list->n] = (struct violation_cause){ arena_dup(a, cause.part),
		arena_dup(a, cause.location), arena_dup(a, cause.member), arena_dup(a, cause.got) };
	list->at[list->n++] = (struct violation){ arena_dup(a, v.place), arena_dup(a, v.rule),
		arena_dup(a, v.text) };
}

void violations_add_all(struct arena *a, struct violations *list, const struct violations *more)
{
	for (size_t i = 0; i < more->n; i++)
		violations_add_caused(a, list, more->at[i], more->causes[i]);
}

const char *violations_text(struct arena *a, const struct violations *list)
{
	struct str s;

	str_init(&s, a, MAX_TEXT);
	for (size_t i = 0; i < list->n; i++)
		str_addf(&s, "%s%s: %s", i > 0 ? ", " : "",
			*list->at[i].place ? list->at[i].place : "body", list->at[i].text);
	return s.ptr;
}
