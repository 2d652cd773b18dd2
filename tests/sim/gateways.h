/* The pods of gateways, as far as their stage goes: the kubelet updates the mounted Secret, and the
 * gateway takes or refuses the candidate. A pod's status holds its report. A shared pod does the
 * same for each member in its packs. */
#ifndef TESTS_SIM_GATEWAYS_H
#define TESTS_SIM_GATEWAYS_H

struct change;
struct json;
struct sim;
struct world;

/* A gateway refuses a candidate that adds this issuer. */
#define GATEWAYS_BAD_ISSUER "https://issuer-2"

/* Creates the pods that the Deployment's template lacks. They start once their Secret exists. */
void gateways_create(struct sim *s, const struct json *deployment);

/* Deletes the pods of other templates. */
void gateways_delete_old(struct sim *s, const struct json *deployment);

/* Reacts as the kubelet, and checks that no write claims more than the pods serve. */
void gateways_see(struct sim *s, const struct change *c);

/* Returns what the pod reports about an API, or NULL if the pod has not started. */
const struct json *gateways_report(struct sim *s, const struct json *pod, const char *api);

/* In place of api-svc's requests to the pods. */
void gateways_observe(struct sim *s, struct world *w);

/* Each dedicated pod serves the revision in its API's status. */
void gateways_check_quiet(struct sim *s);

#endif
