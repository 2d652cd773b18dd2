/* How the pods of an API's gateway, and the gateway's container in them, are found. */
#ifndef LIB_API_GATEWAY_POD_H
#define LIB_API_GATEWAY_POD_H

/* Its value is the API's name. Beside `app: <api>`, which pods of other people may have, too. */
#define LABEL_GATEWAY "apim.wso2.com/gateway"

/* The container follows those of sidecar backends. */
#define GATEWAY_CONTAINER_PREFIX "mgw"

#endif
