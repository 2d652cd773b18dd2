/* Passes labels of the root on to its children and pods (ADR 135). */
#ifndef LIB_PLAN_LABELS_H
#define LIB_PLAN_LABELS_H

struct arena;
struct json;
struct vec;

/* Copies the labels with these keys from one object to another, or to a pod template. A label that
 * `to` already has is unchanged. `from` may be NULL. */
void labels_inherit(
	struct arena *a, const struct vec *keys, const struct json *from, struct json *to);

#endif
