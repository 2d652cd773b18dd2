/* spec.service.acmeHosts: leads HTTP-01 challenges from port 80 to cert-manager's solvers.
 *
 * cert-manager's own Service for a challenge has a random name, but its solver's pod has labels
 * that depend only on the host. So each host gets a permanent Service that selects those labels,
 * and the operator does not need to watch challenges. */
#ifndef API_SVC_WORKLOAD_ACME_H
#define API_SVC_WORKLOAD_ACME_H

#include "lib/plan/check.h"

struct inputs;
struct plan;
struct pod;

void acme_validate(struct inputs *in);
void acme_fill(const struct inputs *in, struct pod *pod);

/* Fails the condition CertificatesValid while the Secret of spec.tlsSecretName is missing, or while
 * allowedHosts refuses a name of a gateway that has spec.hosts. */
struct check acme_check(const struct inputs *in);

/* Applies the solvers' Services together with the gateway's. Deletes those of other hosts even
 * while the inputs are invalid, because the administrator may have withdrawn a host. */
void acme_finish(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the name for URLs of a gateway at these addresses: its first ACME host, or else the
 * result of cert_host_find. */
const char *acme_or_certificate_host(const struct inputs *in, const char *addresses);

#endif
