/* Handles the Secret "gateway-clients", which holds the CA certificates for verifying clients in
 * mutual TLS. api-svc validates this Secret, because errors would otherwise appear only when a
 * gateway starts. */
#ifndef API_SVC_POD_CLIENT_CAS_H
#define API_SVC_POD_CLIENT_CAS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct pod;

/* Reads the CA certificates into in->client_authorities, and warns of each entry of the Secret that
 * the gateway would ignore. */
void client_cas_read(struct inputs *in);
void client_cas_need(const struct inputs *in, struct needs *n);
void client_cas_mount(const struct inputs *in, struct pod *pod);

/* Fails the condition CertificatesValid if client certificates are mandatory and none can be
 * trusted. */
struct check client_cas_check(const struct inputs *in);

#endif
