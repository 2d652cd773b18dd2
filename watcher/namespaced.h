/* Watches one kind in selected namespaces, and presents these watches to the main loop as a single
 * one. */
#ifndef WATCHER_NAMESPACED_H
#define WATCHER_NAMESPACED_H

#include <stddef.h>

struct kube_watch;
struct namespaced;
struct loop;

/* Creates an empty set. `number` is the kind's index in loop_watches. */
struct namespaced *namespaced_new(struct kube_watch *set, struct loop *loop, size_t number);
void namespaced_free(struct namespaced *s); /* call after freeing the kube_watch; accepts NULL */

/* Adds or removes a namespace. The change takes effect in the next step, so a watch_fn may call
 * this. */
void namespaced_want(struct namespaced *s, const char *ns, bool is_wanted);

/* Starts and stops watches. Reports the kind as listed once the namespaces are known, and each is
 * either listed or forbidden. */
void namespaced_step(struct namespaced *s, bool namespaces_are_known);

#endif
