/* Removes hidden operations from a document before it is published. */
#ifndef LIB_API_DOCUMENT_HIDDEN_H
#define LIB_API_DOCUMENT_HIDDEN_H

struct arena;
struct json;
struct vec;

/* Returns a copy of root without the hidden operations and path items (const struct json *), and
 * without the components and tags that only they use. Returns root itself if nothing is hidden. */
const struct json *hidden_remove(
	struct arena *a, const struct json *root, const struct vec *hidden);

#endif
