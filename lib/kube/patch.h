/* The two JSON Patches (RFC 6902) behind kube_apply.replacement. A server-side apply alone cannot
 * remove fields that others wrote, and a PUT would need the RBAC verb update. */
#ifndef LIB_KUBE_PATCH_H
#define LIB_KUBE_PATCH_H

struct arena;
struct json;

/* Returns a patch that sets an object's labels, annotations, spec and data to those of `next`, if
 * the object still has the resourceVersion of `next`. */
struct json *patch_replace_contents(struct arena *a, const struct json *next);

/* Returns a patch that takes all fields of `live` from their managers. This needs a request of its
 * own, because the API server gives the fields that a patch changes to a new manager. */
struct json *patch_release_fields(struct arena *a, const struct json *live, const char *manager);

#endif
