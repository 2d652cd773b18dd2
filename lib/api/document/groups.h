/* Lists of groups, as OpenAPI documents and projects spell them. */
#ifndef LIB_API_DOCUMENT_GROUPS_H
#define LIB_API_DOCUMENT_GROUPS_H

struct arena;
struct json;

/* Returns the names in a list of strings, or in a string that separates them with commas. Returns
 * NULL for any other value. */
struct json *groups_parse(struct arena *a, const struct json *v);

/* Returns whether two lists have the same groups, in any order. */
bool groups_are_equal(const struct json *x, const struct json *y);

#endif
