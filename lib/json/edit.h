/* Changes to a value by its address, in constant time. `child` is a member or element of `parent`.
 */
#ifndef LIB_JSON_EDIT_H
#define LIB_JSON_EDIT_H

struct json;

void json_detach(struct json *parent, struct json *child);

/* `fresh` takes the position and the key of `child`. */
void json_replace(struct json *parent, struct json *child, struct json *fresh);

#endif
