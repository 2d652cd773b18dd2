/* Finds the JWT issuers that an edit adds to an API's settings (the "stage").
 *
 * A gateway refuses new settings if it cannot fetch the keys of an added issuer. A running pod
 * finds the added issuers by comparing with its previous settings. A new pod has no previous
 * settings, so api-svc lists those issuers in the pod's Secret.
 */
#ifndef API_SVC_ROLLOUT_NEW_ISSUERS_H
#define API_SVC_ROLLOUT_NEW_ISSUERS_H

struct inputs;
struct vec;

/* Lists the stage's issuers whose keys have to be fetched and that no pod has served yet, one on
 * each line. `secrets` has the names of the API's stage Secrets. Returns NULL if there are none, or
 * if no gateway has served yet. */
const char *new_issuers_list(const struct inputs *in, const char *stage, const struct vec *secrets);

#endif
