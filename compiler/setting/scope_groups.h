/* Reads x-scopes-bindings, which limits the portal's scopes to the members of some groups. */
#ifndef COMPILER_SETTING_SCOPE_GROUPS_H
#define COMPILER_SETTING_SCOPE_GROUPS_H

struct arena;
struct json;
struct reader;

/* Returns {"<scope>": ["<group>"]} for the restricted scopes of all security schemes. A restriction
 * that cannot be read is an error, because the scope would otherwise be open to everybody. */
struct json *scope_groups_read(struct reader *r);

/* Returns the same for a document that is known to be valid. */
struct json *scope_groups_of(struct arena *a, const struct json *document);

#endif
