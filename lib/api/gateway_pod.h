/* The names that identify the pods of an API's gateway, and the gateway's container in them. */
#ifndef LIB_API_GATEWAY_POD_H
#define LIB_API_GATEWAY_POD_H

/* The value of this label is the API's name. The pods also have `app: <api>`, but unrelated pods
 * may use that label too. */
#define LABEL_GATEWAY "apim.wso2.com/gateway"

/* The pods of a SharedGateway have its name in both labels, and also in this one. */
#define LABEL_SHARED_GATEWAY "apim.wso2.com/shared-gateway"

/* The start of the container's name. The container is listed after any sidecar backends. */
#define GATEWAY_CONTAINER_PREFIX "mgw"

/* Every gateway's log begins with this line, so a log without it has been rotated. */
#define GATEWAY_START_LINE "gateway: starting\n"

enum {
	GATEWAY_METRICS_PORT = 9797,
};

#endif
