/* Condition KeyCompromised of a Security that trusts the sample certificate, with the command that
 * removes it. It is no part of Ready. */
#ifndef SECURITY_SVC_COMPROMISED_H
#define SECURITY_SVC_COMPROMISED_H

#include "lib/plan/check.h"

struct compiled;
struct world;

struct check compromised_check(const struct world *w, const struct compiled *c);

#endif
