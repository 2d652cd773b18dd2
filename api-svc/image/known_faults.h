/* Warns about an API that is pinned to an older image, if its settings expose it to a fault
 * that later gateways have fixed, and that affects security or can cause an outage. */
#ifndef API_SVC_IMAGE_KNOWN_FAULTS_H
#define API_SVC_IMAGE_KNOWN_FAULTS_H

#include "lib/plan/check.h"

struct contract;
struct inputs;

/* Returns condition ImageOutdated, or CHECK_NONE if no fault applies or the contract is NULL. */
struct check known_faults_check(const struct inputs *in, const struct contract *contract);

#endif
