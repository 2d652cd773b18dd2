/* Condition KeysAvailable. Only a gateway knows whether it can fetch the keys of an issuer: it has
 * its own network policies and trusted certificates. So api-svc reads the metrics of one pod. */
#ifndef API_SVC_STATUS_ISSUER_KEYS_H
#define API_SVC_STATUS_ISSUER_KEYS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;

void issuers_need(const struct inputs *in, struct needs *n);
struct check issuers_check(const struct inputs *in);

#endif
