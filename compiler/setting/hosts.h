/* The field `hosts`: the host names at which a SharedGateway serves the API. Like `routes`, it has
 * no extension, and no rule or policy can set it. */
#ifndef COMPILER_SETTING_HOSTS_H
#define COMPILER_SETTING_HOSTS_H

#include "compiler/openapi/model.h"

#define FIELD_HOSTS "hosts"

/* Reads the field into the model's contract, in normal form. */
void hosts_read(struct model *m);

#endif
