/* Verified TLS from a Gateway to the pods of an API.
 *
 *   Secret <api>.mgw-tls          the pods' key and certificate, for <api>.<namespace>.svc
 *   ConfigMap <api>.mgw-ca        the certificate of the installation's authority
 *   BackendTLSPolicy <api>.mgw    makes the Gateway verify the pods with that authority
 *
 * A SharedGateway has the first two, for *.<namespace>.svc.
 *
 * The authority's key is derived from the Secret apim-api-keys (ADR 91).
 */
#ifndef API_SVC_EXPOSE_BACKEND_TLS_H
#define API_SVC_EXPOSE_BACKEND_TLS_H

#include "lib/conf/conf.h"
#include "lib/plan/check.h"

struct api;
struct inputs;
struct needs;
struct plan;
struct pod;

void backend_tls_read(struct inputs *in);
void backend_tls_need(const struct inputs *in, struct needs *n);
void backend_tls_fill(const struct inputs *in, struct pod *pod);

/* Renews the certificate even while the API is invalid, because its pods keep running. */
void backend_tls_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns whether pods with these settings present a user's certificate instead of the authority's.
 */
bool backend_tls_is_replaced(const struct conf *c, enum operator_mode mode, const struct api *spec);

/* Returns whether the HTTPRoute needs a BackendTLSPolicy, but the cluster lacks that CRD. */
bool backend_tls_is_unserved(const struct inputs *in);

/* Returns the policy's part of the condition Exposed, or CHECK_NONE if it is accepted or not
 * wanted. */
struct check backend_tls_check(const struct inputs *in);

#endif
