/* Creates the RoleBindings of a service in each namespace that has objects for it (ADR 52).
 *
 * A RoleBinding that the watcher created is deleted after two complete lists without such an
 * object, which leaves the services time to clean up. Others are never changed.
 *
 * Every replica creates, so that a new version has its RoleBindings before it leads. Only the
 * leader deletes, and creates again what was deleted: replicas list at different times, and would
 * undo each other's calls.
 */
#ifndef WATCHER_BINDINGS_H
#define WATCHER_BINDINGS_H

#include <stdbool.h>

#include "lib/base/clock.h"
#include "lib/kube/kube.h"

struct bindings;
struct msg;

struct bindings_options {
	struct kube_ops kube;
	struct kube *client; /* behind kube */
	struct clock_ops clock;
	const char *system_ns; /* borrowed */
	/* The watcher's own RoleBinding appeared in ns, or is gone. */
	void (*on_own)(void *arg, const char *ns, bool is_present);
	void *arg;
};

struct bindings *bindings_new(const struct bindings_options *options);
void bindings_free(struct bindings *b); /* accepts NULL */

/* Takes the events of cluster-wide watches: of the four kinds, EventSubscribers and RoleBindings.
 * Ignores other kinds. */
void bindings_see(
	struct bindings *b, enum kind kind, enum watch_event event, const struct json *object);

/* Starts a bounded number of the calls that are due, and continues slow ones. True: those kinds are
 * listed, and each missing RoleBinding was tried. */
bool bindings_step(struct bindings *b, bool leads);

/* Adds to msg->moved the RoleBindings that its object needs and the watcher may not create.
 * Accepts a NULL b. */
void bindings_add_refused(const struct bindings *b, struct arena *a, struct msg *msg);

#endif
