/* A document without its hidden operations. */
#ifndef API_SVC_PORTAL_HIDDEN_H
#define API_SVC_PORTAL_HIDDEN_H

struct arena;
struct json;
struct vec;

/* hidden: const struct json *, the operations and path items of root to leave out. The copy also
 * lacks the components and tags that only they use. Without any, the result is root itself. */
const struct json *hidden_remove(
	struct arena *a, const struct json *root, const struct vec *hidden);

#endif
