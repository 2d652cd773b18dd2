/* Creates the default Security of an installation that never had one.
 *
 * A Helm chart cannot hold an object together with its CRD, so the chart passes the manifest in the
 * variable INITIAL_SECURITY. Without the variable, nothing is created (ADR 78).
 */
#ifndef SECURITY_SVC_INITIAL_H
#define SECURITY_SVC_INITIAL_H

#include "lib/base/attr.h"

struct err;
struct runtime;

extern const char *const initial_security_env[];

/* Never changes an existing Security, and never restores a deleted one. */
bool initial_security_create(const struct runtime *rt, struct err *err) MUST_CHECK;

#endif
