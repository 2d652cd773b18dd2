/* Reads the objects that services reconcile into the index. Internal to the watcher's pure part. */
#ifndef WATCHER_ROOTS_H
#define WATCHER_ROOTS_H

struct index;
struct json;
struct node;

/* Stores the object's generation and what its status records, and replaces its edges. */
void roots_update(struct index *ix, struct node *n, const struct json *object);

#endif
