/* The backends that the documents of an API name: TargetEndpoints, where they answer, and those
 * that run in the gateway's own pod. */
#ifndef API_SVC_WORKLOAD_TARGET_ENDPOINTS_H
#define API_SVC_WORKLOAD_TARGET_ENDPOINTS_H

#include <stdint.h>

struct inputs;
struct needs;
struct pod;

/* Fills in->endpoints and in->sidecars from in->scan. What is missing, not permitted or does not
 * fit beside the gateway becomes a problem. */
void targets_read(struct inputs *in);

/* After targets_read: a backend in the gateway's pod listens there. */
bool targets_have_port(const struct inputs *in, int64_t port);

/* Asks for what targets_read looks for. */
void targets_need(const struct inputs *in, struct needs *n);

void targets_fill(const struct inputs *in, struct pod *pod);

/* Returns the URLs of in->backends, separated by spaces. */
const char *targets_urls(const struct inputs *in);

#endif
