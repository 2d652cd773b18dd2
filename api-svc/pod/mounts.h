/* ConfigMaps and Secrets that the administrator wants gateways and builds to see.
 *
 * What stands in the API's namespace is mounted as it is; what stands in the operator's is copied,
 * one copy for each API, which goes with it. Kubernetes renews mounted files in place, but neither
 * environment variables nor single files: a change of those rolls the gateway.
 */
#ifndef API_SVC_POD_MOUNTS_H
#define API_SVC_POD_MOUNTS_H

#include "lib/plan/check.h"

struct inputs;
struct json;
struct needs;
struct plan;
struct pod;

void mounts_need(const struct inputs *in, struct needs *n);

/* What is missing becomes a problem. */
void mounts_validate(struct inputs *in);

/* Copies what has to be copied. Before the build is asked for. */
void mounts_apply(struct plan *p, const struct inputs *in);

/* Renews the copies of an API that is not valid: a list of revoked tokens must not wait for a
 * document. Deletes copies that this plan does not apply, but only when the rollout is complete:
 * until then a Deployment may start pods that mount them. */
void mounts_finish(struct plan *p, const struct inputs *in, bool rolled_out);

/* What the build sees, as struct build_request has it; NULL: nothing. */
const struct json *mounts_of_build(const struct inputs *in);

/* What the gateway sees. */
void mounts_fill(const struct inputs *in, struct pod *pod);

/* Condition ConfigurationValid. */
struct check mounts_check(const struct inputs *in);

#endif
