/* Removes or replaces a JSON value in constant time, given a pointer to it. `child` must be a
 * member or element of `parent`. */
#ifndef LIB_JSON_EDIT_H
#define LIB_JSON_EDIT_H

struct json;

void json_detach(struct json *parent, struct json *child);

/* Replaces `child` with `fresh`, which takes over its position and its key. */
void json_replace(struct json *parent, struct json *child, struct json *fresh);

#endif
