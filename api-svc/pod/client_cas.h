/* Secret gateway-clients: the CAs that clients' certificates have to chain to. It is mounted, so
 * only a running gateway would notice that it is unusable. */
#ifndef API_SVC_POD_CLIENT_CAS_H
#define API_SVC_POD_CLIENT_CAS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct pod;

/* Fills in->client_authorities, and adds a finding for each entry that the gateway skips. */
void clients_read(struct inputs *in);
void clients_need(const struct inputs *in, struct needs *n);
void clients_fill(const struct inputs *in, struct pod *pod);

/* Fails the condition CertificatesValid if client certificates are mandatory and none can be
 * trusted. */
struct check clients_check(const struct inputs *in);

#endif
