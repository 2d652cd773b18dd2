/* The state machine of a build.
 *
 * The state is not stored. It follows from the request, the recorded result and the builder's
 * attempt, so any replica can take the next step. Some states ask the registry. The state and the
 * registry's answer select exactly one transition, and each reconcile takes one.
 */
#ifndef BUILDER_SVC_BUILD_STATE_H
#define BUILDER_SVC_BUILD_STATE_H

#include <stddef.h>

struct build;
struct plan;

enum state {
	STATE_UNREQUESTED,    /* no request, or the API is gone */
	STATE_FOREIGN,	      /* the request names another API's image, or a former registry */
	STATE_MISCONFIGURED,  /* the configuration allows no build */
	STATE_NO_PULL_SECRET, /* gateways could not pull the image */
	STATE_PENDING,	      /* an attempt is due */
	STATE_QUEUED,	      /* the attempt waits for a build slot */
	STATE_ADMITTED,	      /* a slot is free for it */
	STATE_BLOCKED,	      /* it cannot start */
	STATE_RUNNING,
	STATE_BUILT,	  /* the attempt has pushed the image */
	STATE_UNVERIFIED, /* it has succeeded, but its digest is lost */
	STATE_FAILED,	  /* it has failed, and that is not recorded yet */
	STATE_BACKOFF,	  /* the time of the retry has not come */
	STATE_OUTDATED,	  /* the attempt must make room for a new one */
	STATE_DELETING,	  /* it is being deleted */
	STATE_UNFORCED,	  /* the image of an earlier forced build can be reused */
	STATE_READY,	  /* the image is recorded */
	STATE_UNPULLED,	  /* gateways cannot pull the recorded image */
	STATE_COUNT,
};

struct transition {
	enum state from;
	unsigned int lookups; /* bit set of the lookup outcomes that select this transition */
	void (*action)(const struct build *b, struct plan *p); /* NULL if the state only waits */
	/* One bit for each state that the action can lead to. Kubernetes, the clock and users cause
	 * further changes, such as from RUNNING to BUILT. */
	unsigned int to;
};

enum state state_of(const struct build *b);
const char *state_name(enum state s);

/* These report what must be read or done before the transition is chosen. */
bool state_needs_auth(const struct build *b);
bool state_needs_token(const struct build *b); /* an ECR token, which b lacks */
bool state_needs_lookup(const struct build *b);
bool state_needs_push(const struct build *b); /* after the lookup */

/* Returns the transition for a state and a lookup outcome. One always exists. */
const struct transition *transition_find(enum state from, unsigned int lookup);

/* The whole table, for tests. */
const struct transition *transitions_all(size_t *ret_n);

#endif
