/* Mounts and checks the Secrets that a SharedGateway's hosts name. A host whose Secret is missing
 * or broken has another certificate, so no such problem holds back the gateway. */
#ifndef API_SVC_POD_HOST_CERTIFICATES_H
#define API_SVC_POD_HOST_CERTIFICATES_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct pod;

/* Fills in->host_certificates. */
void host_certificates_read(struct inputs *in);
void host_certificates_need(const struct inputs *in, struct needs *n);
void host_certificates_fill(const struct inputs *in, struct pod *pod);

/* Fails the condition CertificatesValid for a missing or broken Secret, and for a certificate that
 * is not for its host. status/expiry.h checks the dates. */
struct check host_certificates_check(const struct inputs *in);

#endif
