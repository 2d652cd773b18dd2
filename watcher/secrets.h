/* Watches the metadata of Secrets in the operator's namespace, and in each namespace where the
 * watcher has a RoleBinding. To the turn, all of these watches are one.
 */
#ifndef WATCHER_SECRETS_H
#define WATCHER_SECRETS_H

#include <stdbool.h>
#include <stddef.h>

struct kube_watch;
struct secrets;
struct loop;

/* number: that of Secrets in loop_watches. */
struct secrets *secrets_new(struct kube_watch *set, struct loop *turn, size_t number);
void secrets_free(struct secrets *s); /* after the set; accepts NULL */

/* Takes effect in the next step, so a watch_fn may call it. */
void secrets_want(struct secrets *s, const char *ns, bool is_wanted);

/* Starts and stops watches. The turn learns that Secrets are listed when the namespaces are known,
 * and each is listed or denied. */
void secrets_step(struct secrets *s, bool namespaces_are_known);

#endif
