/* The one skeleton of all services: a service is a table plus two pure functions.
 *
 * service_main owns everything else: options, signals, health and metrics, the connections, and the
 * loop
 *
 *   fetch messages → for each object: gather (needs, until it asks for nothing new) → reconcile
 *   → carry out the plan → status → acknowledge
 *
 * SIGTERM: stop fetching, finish the event in hand, hand back the rest, exit within 10 s. SIGKILL
 * loses nothing: the message in hand is redelivered and every step is idempotent.
 */
#ifndef LIB_SVC_SERVICE_H
#define LIB_SVC_SERVICE_H

#include "lib/base/attr.h"

struct err;
struct needs;
struct plan;
struct runtime;
struct world;

/* Where reconciles of different objects share state, so that concurrent ones would conflict. There,
 * one starts only when those that run are slow. */
enum serial {
	SERIAL_NOWHERE,
	SERIAL_IN_NAMESPACE,
	SERIAL_IN_CLUSTER,
};

struct service {
	const char *name;  /* field manager, consumer, NATS user, log field */
	const char *about; /* one sentence for --help */

	/* Environment variables that the decision depends on, NULL-terminated: members of
	 * world->env. NULL: none. */
	const char *const *env;

	/* Optional: runs once, before the first reconcile. If it fails, the process exits. */
	bool (*start)(const struct runtime *rt, struct err *err) MUST_CHECK;

	/* What must be read before reconcile can decide, given what was read so far. Called again
	 * with the larger world until it asks for nothing new, at most eleven rounds. Pure. */
	void (*needs)(const struct world *w, struct needs *n);

	/* Decides. Reads only w, allocates only from p->arena, writes only p. A missing or invalid
	 * input is a condition, not an error; false is for our own bugs. Pure. */
	bool (*reconcile)(const struct world *w, struct plan *p, struct err *err) MUST_CHECK;

	enum serial serial;

	/* Optional effect of a service of its own (builder-svc asks the registry): runs between
	 * needs and reconcile and leaves what it found in w->observed. */
	bool (*observe)(struct world *w, struct err *err) MUST_CHECK;

	/* Optional: how users learn that the API server refused a write of the plan (a quota, an
	 * admission webhook, a missing permission). p is a new plan over the same world, carried
	 * out in place of the refused one; the service arranges the next attempt. Pure. NULL:
	 * condition Programmed, or an Event if another service owns the status (keep_status). */
	void (*show_refusal)(const struct world *w, const struct err *refusal, struct plan *p);
};

int service_main(const struct service *s, int argc, char **argv);

#endif
