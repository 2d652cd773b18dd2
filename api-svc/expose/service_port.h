/* The HTTPS port of a gateway's Service. A member's Service has the port of its SharedGateway. */
#ifndef API_SVC_EXPOSE_SERVICE_PORT_H
#define API_SVC_EXPOSE_SERVICE_PORT_H

#include <stdint.h>

struct conf;
struct inputs;

/* Returns whether a Service may need this port for another purpose than HTTPS. */
bool service_port_is_taken(const struct conf *c, int64_t port);

/* Returns the port of a Service that selects the pods of a SharedGateway, or the reconciled
 * object's own pods if `gateway` is NULL. */
int64_t service_port_of(const struct inputs *in, const char *gateway);

/* Returns the port that the reconciled object's Service has now, or will get if it is missing. */
int64_t service_port_live(const struct inputs *in);

/* Returns the port at which routes and callers reach the reconciled object's Service. */
int64_t service_port_in_use(const struct inputs *in);

#endif
