/* spec.service.redirectHTTP: port 80 of the gateway's load balancer, and the listener behind it. */
#ifndef API_SVC_WORKLOAD_PORT80_H
#define API_SVC_WORKLOAD_PORT80_H

struct inputs;
struct json;
struct pod;

void port80_validate(struct inputs *in);
void port80_fill(const struct inputs *in, struct pod *pod);

/* Adds port 80 to the ports of a load balancer's Service, if the spec asks for it. */
void port80_add_to_service(const struct inputs *in, struct json *ports);

#endif
