/* Fails the condition CertificatesValid if a certificate of a host, an issuer, a backend or a CA of
 * clients is outside its dates or expires soon. */
#ifndef API_SVC_STATUS_EXPIRY_H
#define API_SVC_STATUS_EXPIRY_H

#include "lib/plan/check.h"

struct inputs;
struct plan;

struct check expiry_check(const struct inputs *in);

/* Names the most urgent Secret in the status of a gateway with hosts. The condition shows only the
 * worst problem, and one host's missing Secret must not hide another's expiry from the metric. */
void expiry_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
