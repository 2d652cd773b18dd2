/* Finds the scopes that an API's documents and rules name. */
#ifndef API_SVC_INPUTS_SCOPE_NAMES_H
#define API_SVC_INPUTS_SCOPE_NAMES_H

struct arena;
struct inputs;
struct json;

/* Returns {"<scope>": "<description>"} for the scopes that a document's schemes declare. */
struct json *scopes_declared(struct arena *a, const struct json *document);

/* Returns whether the API's operations, its documents or one of the rules have the scope. */
bool scope_is_named(const struct inputs *in, const struct json *rules, const char *scope);

#endif
