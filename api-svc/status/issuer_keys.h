/* Condition KeysAvailable. Only a gateway knows whether it can fetch the keys of an issuer: it has
 * its own network policies and trusted certificates. So api-svc reads the metrics of one pod. */
#ifndef API_SVC_STATUS_ISSUER_KEYS_H
#define API_SVC_STATUS_ISSUER_KEYS_H

struct inputs;
struct needs;
struct plan;

void issuers_need(const struct inputs *in, struct needs *n);
void issuers_judge(struct plan *p, const struct inputs *in);

#endif
