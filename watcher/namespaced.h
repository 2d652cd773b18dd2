/* Watches one kind in chosen namespaces. To the turn, all of these watches are one. */
#ifndef WATCHER_NAMESPACED_H
#define WATCHER_NAMESPACED_H

#include <stdbool.h>
#include <stddef.h>

struct kube_watch;
struct namespaced;
struct loop;

/* number: that of the kind in loop_watches. */
struct namespaced *namespaced_new(struct kube_watch *set, struct loop *turn, size_t number);
void namespaced_free(struct namespaced *s); /* after the set; accepts NULL */

/* Takes effect in the next step, so a watch_fn may call it. */
void namespaced_want(struct namespaced *s, const char *ns, bool is_wanted);

/* Starts and stops watches. The turn learns that the kind is listed when the namespaces are known,
 * and each is listed or denied. */
void namespaced_step(struct namespaced *s, bool namespaces_are_known);

#endif
