/* spec.environmentVariables, applied to the contract as the gateway applies them at its start. */
#ifndef API_SVC_INPUTS_VARIABLES_H
#define API_SVC_INPUTS_VARIABLES_H

#include <stdbool.h>

struct contract;
struct inputs;

/* Refuses settings with which the launcher would not start. */
void variables_read(struct inputs *in);

/* Adds a finding for each variable and each Secret of spec.backendSecrets that has no effect.
 * Returns false, with a problem, if no gateway would start. */
bool variables_check(struct inputs *in, const struct contract *c);

#endif
