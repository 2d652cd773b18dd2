/* Sets the condition KeyCompromised if a Security trusts WSO2's sample certificate. Its message has
 * the command that removes the certificate. It does not affect Ready. */
#ifndef SECURITY_SVC_COMPROMISED_H
#define SECURITY_SVC_COMPROMISED_H

#include "lib/plan/check.h"

struct compiled;
struct world;

struct check compromised_check(const struct world *w, const struct compiled *c);

#endif
