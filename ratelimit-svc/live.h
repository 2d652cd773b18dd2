/* The RateLimitings of a namespace that count, and the short names they may use.
 *
 * A short name belongs to one object of a list: to the one that is called so, else to who had it
 * first. Who had it stands in an annotation of the policy document, which is written by one at a
 * time; where it says nothing, the oldest object has it.
 *
 * The oldest object, the keeper, records the documents as its children. The watcher sees only the
 * metadata of ConfigMaps: without a status that records their versions, it could not tell an edit
 * by hand from our own write.
 */
#ifndef RATELIMIT_SVC_LIVE_H
#define RATELIMIT_SVC_LIVE_H

#include "lib/api/limit/ratelimiting.h"
#include "lib/base/vec.h"

struct arena;
struct world;

/* In the status of an application or subscription limit. No document names such a limit, so no API
 * would notice that an invalid edit has lifted it. */
#define LIVE_LAST_VALID "lastValidSpec"

/* One object that is not being deleted, with a valid spec or its last valid one. */
struct live {
	struct rate_limiting object;
	const char *created;	    /* RFC 3339, in UTC; NULL: not known */
	const char *alias;	    /* name up to the first "-"; NULL if it has no alias */
	const struct live *lost_to; /* whose that short name is; NULL: this one's */
};

/* struct live *, sorted by name; those that were read by themselves as they were read, whatever the
 * list says. */
void live_collect(struct arena *a, const struct world *w, struct vec *ret);

/* NULL: not there. */
const struct live *live_find(const struct vec *all, const char *name);

/* The one whose status keeps the documents: the oldest. NULL: there is none. */
const struct live *live_keeper(const struct vec *all);

/* Defaults, objects by full name, short names. Objects of type subscription named "default" and
 * "unauthenticated" take the place of Default and Unauthenticated. */
void live_policies(struct arena *a, const struct vec *all, struct policies *ret);

/* Returns the annotation that names the holder of each alias, or only of the plans' aliases.
 * The latter is NULL if no plan has one. */
char *live_short_names(struct arena *a, const struct vec *all, bool only_plans);

#endif
