/* Lets a request depend on the state that its sender has seen, with If-Match (RFC 9110, 13.1.1).
 *
 * An entity tag is a hash of the facts on which a person decides. The resourceVersion would not do,
 * because it changes with every key that "Try it" issues.
 */
#ifndef PORTAL_REST_PRECONDITION_H
#define PORTAL_REST_PRECONDITION_H

#include "lib/base/attr.h"

struct application;
struct entry;
struct json;
struct subscription;
struct txn;

struct tagged_state {
	const char *etag;    /* with its quotes */
	const char *subject; /* such as "the suspension of ann" */
	const char *summary; /* a clause about the subject, such as "it has ended" */
};

/* A publisher also decides on whether the owner is blocked or suspended. */
struct tagged_state state_of_subscription(struct txn *t, const struct application *app,
	const struct subscription *s, bool is_publisher);

struct tagged_state state_of_application(struct txn *t, const struct application *app);

/* `settings` has the members of entry_settings. */
struct tagged_state state_of_api(struct txn *t, const struct entry *e, const struct json *settings);

/* `suspension` is the data of the owner's ConfigMap, or NULL. */
struct tagged_state state_of_suspension(
	struct txn *t, const char *owner, const struct json *suspension);

/* Responds with 412 and returns false if the request has an If-Match without the present tag. Read
 * the state with txn_get first, so that a concurrent write repeats this check. */
bool precondition_check(struct txn *t, struct tagged_state present) MUST_CHECK;

#endif
