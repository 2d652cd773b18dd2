/* Maintains the inputs that stand for many objects, such as all APIPolicies or the EndpointSlices
 * of a Service (lib/plan/world.h). Internal to the watcher's pure part. */
#ifndef WATCHER_COLLECTIONS_H
#define WATCHER_COLLECTIONS_H

#include <stdint.h>

struct index;
struct node;

bool node_is_collection(const struct node *n);

/* Adds an object to its collection, or takes it out again. */
void collections_toggle(struct index *ix, const struct node *n);

/* Replaces the API's members_part in the collection of its namespace. A deleted API has 0. */
void collections_set_membership(struct index *ix, struct node *api, uint64_t part);

/* Counts the slices of a Service that have a ready endpoint. Only a change from or to zero is
 * reported. */
void collections_set_slice_ready(struct index *ix, struct node *slice, bool is_ready);

#endif
