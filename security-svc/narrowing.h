/* Applies an edit of `audience` or `claims` to the last valid policy of a Security that is not
 * Ready. The edit may be half done, so it takes tokens away and leaves its additions for later. */
#ifndef SECURITY_SVC_NARROWING_H
#define SECURITY_SVC_NARROWING_H

#include "lib/base/vec.h"

struct arena;
struct security;
struct security_policy;
struct security_policy_entry;

/* Intersects an entry of type jwt with each of the spec's entries for the same tokens (struct
 * security_entry *). Returns the intersections that admit anybody (struct security_policy_entry *),
 * or the entry itself if one of them equals it or there are no successors. */
struct vec narrowing_apply(
	struct arena *a, struct security_policy_entry *e, const struct vec *successors);

/* Gives a policy of type oauth or apikey the spec's audiences, except for "*". These types have no
 * other rule that an edit could have left unfinished. */
void narrowing_replace_audiences(const struct security *s, struct security_policy *policy);

#endif
