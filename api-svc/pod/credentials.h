/* Copies of the credentials that an API's gateways check callers against.
 *
 * Public keys are in the stage. Shared keys and all other credentials are in the Security's
 * Secret, which goes with the Security. A gateway mounts a copy that is the API's, so new pods
 * start after the Security is deleted, and serve the API's other callers. A copy follows its
 * Security whatever else is wrong with the API: a password that leaked is not to wait for a
 * document to be mended.
 */
#ifndef API_SVC_POD_CREDENTIALS_H
#define API_SVC_POD_CREDENTIALS_H

#include "lib/base/vec.h"

struct inputs;
struct json;
struct needs;
struct plan;
struct pod;
struct world;

#define CREDENTIALS_FOLDER "/etc/gateway/credentials"
#define CREDENTIALS_SIGNING_KEY "backend-jwt.key"
#define CREDENTIALS_VERSION "version" /* entry of a copy: what a pod reports once it uses it */
#define CREDENTIALS_CLOSED "Y2xvc2Vk" /* that entry for a deleted Security: "closed" in base64 */

/* Returns that entry, in base64, for the Secret with a Security's compiled policy. */
const char *credentials_version(const struct inputs *in, const struct json *policy_secret);

/* const char *: the Securities of which there are copies. */
struct vec credentials_recorded(const struct world *w);

void credentials_need(const struct inputs *in, struct needs *n);

/* rolled_out: no pod is left, or will start, that mounts others than the documents want now. */
void credentials_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* What the gateway mounts. */
void credentials_fill(const struct inputs *in, struct pod *pod);

#endif
