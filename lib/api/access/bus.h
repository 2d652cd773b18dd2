/* The objects in the operator's namespace that give access to the message bus. */
#ifndef LIB_API_ACCESS_BUS_H
#define LIB_API_ACCESS_BUS_H

/* The passwords of the users in deploy/bus/nats.conf. `apictl system init` creates it. */
#define BUS_SECRET "apim-bus-credentials"

/* The portal runs in another namespace and may read only this one, with its own password. */
#define BUS_PORTAL_SECRET "apim-bus-portal"

/* An entry of both: the CA certificate. Empty if the server does not require TLS. */
#define BUS_CA "ca.crt"

/* On a BUS_SECRET that no release without TLS created: the default for the setting `tls`. */
#define BUS_ANNOTATION_TLS "apim.wso2.com/default-tls"

/* An entry of BUS_SECRET that bus-access writes: the key from which the password of each
 * namespace's gateways is derived. On a bus without it, all gateways are user "gateway". */
#define BUS_GATEWAY_KEY "gateway-key"

struct arena;

/* A password or key in hexadecimal digits, which does not reveal `key`. */
char *bus_derive(struct arena *a, const char *key, const char *purpose);

/* The user of a namespace's gateways, and the purpose of its password. */
char *bus_gateway_user(struct arena *a, const char *ns);

/* The same for their stored quotas. */
char *bus_quota_user(struct arena *a, const char *ns);

#endif
