/* An API's inputs as its objects declare them. People who check or explain an API often lack its
 * Secrets, so these inputs have no credentials and no keys, and no gateway is made of them. */
#ifndef CLI_MANIFESTS_DECLARED_H
#define CLI_MANIFESTS_DECLARED_H

#include "cli/manifests/cluster.h"
#include "compiler/toolkit.h"

/* NULL: the documents and policies are there, and valid by themselves. */
const char *declared_error(const struct inputs *in);

/* Rules keep their `match`. Without all ConfigMaps of hooks, scripts is NULL. */
struct toolkit_inputs declared_inputs(const struct cluster *c, const struct inputs *in);

/* Adds a placeholder for each object that is missing, so that the inputs compile. Adds its
 * description to the list `missing`. */
void declared_complete(const struct inputs *in, struct toolkit_inputs *to, struct json *missing);

#endif
