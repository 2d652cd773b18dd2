/* Condition CertificatesValid, if a certificate of an issuer or of a backend has expired or expires
 * soon. */
#ifndef API_SVC_EXPIRY_H
#define API_SVC_EXPIRY_H

struct inputs;
struct plan;

void expiry_judge(struct plan *p, const struct inputs *in);

#endif
