/* JSON Merge Patch (RFC 7386). */
#ifndef LIB_JSON_MERGE_H
#define LIB_JSON_MERGE_H

struct arena;
struct json;

/* Returns a copy of the target with the patch applied. The target may be NULL. */
struct json *json_merge_patch(struct arena *a, const struct json *target, const struct json *patch);

#endif
