/* The build queue. A build that waits is a suspended Job, and resumes when it finds a free place. A
 * build that leaves its place wakes the next ones, first those of the namespace with the fewest
 * running builds. */
#ifndef BUILDER_SVC_KANIKO_QUEUE_H
#define BUILDER_SVC_KANIKO_QUEUE_H

#include <stdbool.h>
#include <stddef.h>

struct needs;
struct plan;
struct scene;

void turn_needs(const struct scene *s, struct needs *n);

/* How many builds may run at a time in the whole cluster. */
size_t turn_places(const struct scene *s);

/* The running Jobs have been listed. */
bool turn_is_known(const struct scene *s);
bool turn_has_come(const struct scene *s);

/* Resumes the scene's Job. */
void turn_take(const struct scene *s, struct plan *p);

/* Labels the Job with whether it counts, and wakes the next builds if a place is free now. */
void turn_update(const struct scene *s, struct plan *p);

#endif
