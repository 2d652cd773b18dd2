/* Gives each service of the operator a RoleBinding in every namespace that has objects for it to
 * reconcile (ADR 52).
 *
 * A RoleBinding that the watcher created is deleted after two complete lists without such an
 * object, which leaves the services time to clean up. RoleBindings that someone else created are
 * never changed.
 *
 * Every replica creates RoleBindings, so that a new version has them before it leads. Only the
 * leader deletes or recreates them, because replicas list at different times, and would undo each
 * other's calls.
 */
#ifndef WATCHER_BINDINGS_H
#define WATCHER_BINDINGS_H

#include "lib/base/clock.h"
#include "lib/kube/kube.h"

struct bindings;
struct msg;

struct bindings_options {
	struct kube_ops kube;
	struct kube *client; /* the client that implements kube */
	struct clock_ops clock;
	const char *system_ns; /* borrowed */
	/* Called when the watcher's own RoleBinding appears in ns or disappears. */
	void (*on_own)(void *arg, const char *ns, bool is_present);
	void *arg;
};

struct bindings *bindings_new(const struct bindings_options *options);
void bindings_free(struct bindings *b); /* accepts NULL */

/* Handles an event from the cluster-wide watch of APIs, TargetEndpoints, Securities, RateLimitings,
 * SharedGateways, EventSubscribers or RoleBindings. Ignores other kinds. */
void bindings_see(
	struct bindings *b, enum kind kind, enum watch_event event, const struct json *object);

/* Starts a bounded number of the calls that are due, and continues slow ones. Returns true once
 * those kinds are listed and each missing RoleBinding was attempted. */
bool bindings_step(struct bindings *b, bool leads);

/* Adds to msg->moved each RoleBinding that the message's object needs, but whose creation the API
 * server has refused. Accepts a NULL b. */
void bindings_add_refused(const struct bindings *b, struct arena *a, struct msg *msg);

#endif
