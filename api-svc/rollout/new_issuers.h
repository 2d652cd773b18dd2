/* A running pod refuses a stage that adds an issuer whose keys it cannot fetch. A pod of a rollout
 * has no earlier stage to compare with, so its Secret lists the issuers that are new. */
#ifndef API_SVC_ROLLOUT_NEW_ISSUERS_H
#define API_SVC_ROLLOUT_NEW_ISSUERS_H

struct inputs;
struct vec;

/* Lists the stage's issuers whose keys have to be fetched and that no pod has served yet, one on
 * each line. `secrets` has the names of the API's stage Secrets. Returns NULL if there are none, or
 * if no gateway has served yet. */
const char *new_issuers_list(const struct inputs *in, const char *stage, const struct vec *secrets);

#endif
