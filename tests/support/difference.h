/* The difference between two JSON values as text, for golden files.
 *
 * An entry is "+ path value" (added), "- path" (removed) or "~ path value" (changed). No entry has
 * an old value or a position, so an edit of both sides leaves the text as it is. Elements of a list
 * are matched by name; if their order differs, the whole list counts as changed. Strings that
 * contain JSON objects are compared as objects. */
#ifndef TESTS_SUPPORT_DIFFERENCE_H
#define TESTS_SUPPORT_DIFFERENCE_H

struct arena;
struct json;

const char *difference_text(struct arena *a, const struct json *old, const struct json *new);

#endif
