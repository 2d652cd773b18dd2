/* Reads and validates an API's spec and the operator's configuration. */
#ifndef API_SVC_VALIDATE_CONFIGURATION_H
#define API_SVC_VALIDATE_CONFIGURATION_H

struct inputs;
struct needs;
struct pod;

void configuration_read(struct inputs *in);
void configuration_need(const struct inputs *in, struct needs *n);
void configuration_fill(const struct inputs *in, struct pod *pod);

/* Adds only the variable that applies sourceRanges to the connection's address, if it is needed. */
void configuration_fill_peer_check(const struct inputs *in, struct pod *pod);

/* Adds only the variable that enforces httpsOnly in a pod whose plain port stays open for a proxy.
 */
void configuration_fill_https_requirement(const struct inputs *in, struct pod *pod);

#endif
