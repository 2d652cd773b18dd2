/* Fails the condition CertificatesValid if a certificate of an issuer, a backend or a CA of clients
 * is outside its dates or expires soon. */
#ifndef API_SVC_STATUS_EXPIRY_H
#define API_SVC_STATUS_EXPIRY_H

#include "lib/plan/check.h"

struct inputs;

struct check expiry_check(const struct inputs *in);

#endif
