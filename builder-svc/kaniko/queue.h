/* The build queue. A queued build is a suspended Job, which is resumed when a slot is free.
 *
 * A build that frees its slot publishes BuildRequested for the next ones. The namespace with the
 * fewest running builds goes first.
 */
#ifndef BUILDER_SVC_KANIKO_QUEUE_H
#define BUILDER_SVC_KANIKO_QUEUE_H

#include <stddef.h>

struct build;
struct needs;
struct plan;

void queue_need(const struct build *b, struct needs *n);

/* How many builds may run at a time in the whole cluster. */
size_t queue_slots(const struct build *b);

/* The running Jobs have been listed. */
bool queue_is_read(const struct build *b);
bool queue_has_slot(const struct build *b);

/* Resumes the build's Job. */
void queue_take_slot(const struct build *b, struct plan *p);

/* Labels the Job with whether it holds a slot, and requests the next builds if a slot is free. */
void queue_update(const struct build *b, struct plan *p);

#endif
