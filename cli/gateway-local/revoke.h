/* Takes access away from a running gateway's callers while the source is invalid, as security-svc
 * does for a Security that is not Ready. */
#ifndef CLI_GATEWAY_LOCAL_REVOKE_H
#define CLI_GATEWAY_LOCAL_REVOKE_H

#include "lib/base/attr.h"

struct err;
struct source;

/* Updates the credentials in the gateway's folder from the manifests that can still be read. A
 * Security that is not among them counts as deleted, unless a file is unreadable. */
bool revocations_apply(const struct source *s, const char *gateway_dir, struct err *err) MUST_CHECK;

#endif
