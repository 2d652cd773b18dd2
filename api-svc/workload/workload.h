/* The Kubernetes objects that serve one API: gateway Deployment, Service and autoscaler.
 *
 * Pure builders: equal input, equal manifest. Names, ports and labels are those users and scripts
 * already rely on (Deployment and Service `<api>`, container `mgw<api>`, HPA `<api>-hpa`, label
 * `app: <api>`, ports 9095 and 9090).
 */
#ifndef API_SVC_WORKLOAD_WORKLOAD_H
#define API_SVC_WORKLOAD_WORKLOAD_H

#include <stdint.h>

#include "lib/api/gateway_pod.h"

struct inputs;
struct json;
struct pod;

/* Marks a member's Service that would be a load balancer if the API had its own pods. */
#define ANNOTATION_BALANCED "apim.wso2.com/shared-load-balancer"

/* What every gateway's pod has, but for its image. */
void workload_pod(const struct inputs *in, struct pod *ret);

struct json *workload_deployment(const struct inputs *in, struct pod *pod, int64_t replicas);

/* The Service selects the pods of that SharedGateway, or the object's own if gateway is NULL. */
struct json *workload_service(const struct inputs *in, const char *gateway);

struct json *workload_hpa(const struct inputs *in);
const char *workload_hpa_name(const struct inputs *in);

#endif
