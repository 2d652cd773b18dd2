/* Removes or replaces a JSON value in constant time, given a pointer to it. `child` must be a
 * member or element of `parent`. */
#ifndef LIB_JSON_EDIT_H
#define LIB_JSON_EDIT_H

struct arena;
struct json;

void json_detach(struct json *parent, struct json *child);

/* Replaces `child` with `fresh`, which takes over its position and its key. */
void json_replace(struct json *parent, struct json *child, struct json *fresh);

/* Works like json_set_str, but shares the text of `string`, which must live as long as `object`. If
 * that is no string, the member is removed. */
void json_share_str(
	struct arena *a, struct json *object, const char *key, const struct json *string);

#endif
