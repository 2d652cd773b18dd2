/* The certificates of backends that an API names (spec.definition.endpointCertificates): Secrets of
 * its namespace with an entry certificate.crt or ca.crt. They are public and become part of the
 * contract. */
#ifndef API_SVC_POD_BACKEND_CERTIFICATES_H
#define API_SVC_POD_BACKEND_CERTIFICATES_H

struct err;
struct inputs;
struct json;
struct needs;
struct pod;

/* Fills in->certificates; what is missing or unreadable is a problem of ResolvedRefs. */
void certificates_read(struct inputs *in);

/* Asks for what certificates_read looks for. */
void certificates_need(const struct inputs *in, struct needs *n);

void certificates_fill(const struct inputs *in, struct pod *pod);

/* Returns whether a gateway can present the certificate in a Secret's tls.crt and tls.key. */
bool certificates_secret_is_usable(
	const struct inputs *in, const struct json *secret, struct err *err);

#endif
