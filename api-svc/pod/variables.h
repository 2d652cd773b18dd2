/* Validates spec.environmentVariables by applying them to the contract (the compiled gateway
 * configuration), as the gateway does at its start. */
#ifndef API_SVC_POD_VARIABLES_H
#define API_SVC_POD_VARIABLES_H

struct conf_mount;
struct contract;
struct inputs;
struct json;

/* Returns the entries of a mount that become variables of the gateway, or NULL if there are
 * none. */
const struct json *variables_of_mount(const struct inputs *in, const struct conf_mount *m);

/* Refuses values, of the API or of a mount, with which the gateway would not start. Warns of
 * variables for traces while tracing is off. */
void variables_read(struct inputs *in);

/* Adds a finding for each variable and each Secret of spec.backendSecrets that has no effect.
 * Returns false, with a problem, if no gateway would start. */
bool variables_check(struct inputs *in, const struct contract *c);

/* Returns whether a variable sets a backend's URL, user name or password. */
bool variable_is_for_backend(const char *name);

/* Returns a JSON object of the variables for backends that the API's own pods would get, with their
 * passwords. */
struct json *variables_for_backends(const struct inputs *in);

#endif
