/* The objects in the operator's namespace that give access to the message bus. */
#ifndef LIB_API_ACCESS_BUS_H
#define LIB_API_ACCESS_BUS_H

/* The passwords of the users in deploy/bus/nats.conf. `apictl system init` creates it. */
#define BUS_SECRET "apim-bus-credentials"
#define BUS_TLS_SECRET "apim-bus-tls"

/* The portal's own password. The portal runs in another namespace and may read only this Secret. */
#define BUS_PORTAL_SECRET "apim-bus-portal"

/* The entry of both Secrets that holds the CA certificate. It is empty if the server does not
 * require TLS. */
#define BUS_CA "ca.crt"

/* An annotation of BUS_SECRET with the default for the setting `tls`. It is absent if a release
 * without TLS created the Secret. */
#define BUS_ANNOTATION_TLS "apim.wso2.com/default-tls"

/* An entry of BUS_SECRET that bus-access writes: the key from which the password of each
 * namespace's gateways is derived. On a bus without it, all gateways are user "gateway". */
#define BUS_GATEWAY_KEY "gateway-key"

struct arena;

/* Derives a password or key for `purpose` with HMAC-SHA-256. The result is hexadecimal, and does
 * not reveal `key`. */
char *bus_derive(struct arena *a, const char *key, const char *purpose);

/* Returns the NATS user of a namespace's gateways. The name is also the `purpose` from which its
 * password is derived. */
char *bus_gateway_user(struct arena *a, const char *ns);

/* Returns the NATS user with which those gateways store their quotas. */
char *bus_quota_user(struct arena *a, const char *ns);

#endif
