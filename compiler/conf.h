/* micro-gw.conf: settings, Securities, endpoints and policies as one YAML document, for `toolkit
 * compile`.
 *
 * Only public things stand in it. Absent fields take the defaults of toolkit_settings_default;
 * unknown fields are errors.
 *
 *   api:                                                     # fields of an API's spec
 *     basePath: /orders/v1
 *   version: 10                                              # optional; see STAGE_VERSION
 *   settings:
 *     defaultSecurity: default-security-jwt
 *     authHeader: Authorization
 *     removeAuthHeader: true
 *     jwtHeader: X-JWT-Assertion
 *     verifyHostname: true
 *     validateRequests: false
 *     validateResponses: false
 *     clockSkewSeconds: 60
 *     tokenCacheEntries: 10000
 *     tokenCacheSeconds: 900
 *     maxUriBytes: 8192
 *     maxHeaderBytes: 32768
 *     maxBodyBytes: -1
 *     httpPort: 9090
 *     httpsPort: 9095
 *     metricsPort: 9797
 *     tokenPort: 9096                                        # 0: none
 *     http2: true
 *     limitHeaders: false
 *     forwardHealth: false                                   # the API may take /health
 *     redirectHTTP: false                                    # the pod serves port 80
 *   securities:
 *     - name: default-security-jwt
 *       type: jwt
 *       deny: true                                         # its file has one; also: consumers
 *       ownDefault: true                                   # forwardToken may pass its tokens on
 *       issuers:
 *         - issuer: https://wso2apim:32001/oauth2/token
 *           audience: http://org.wso2.apimgt/gateway      # optional; "*" accepts any
 *           claims: {client_id: [shop, kiosk]}
 *           scopePrefix: api://shop/
 *           sharedKey: shop-env/JWT_SECRET                 # a name in its file, instead of keys
 *           validateSubscription: false
 *           keys:
 *             # A certificate or public key; or `der:` with base64 of a DER certificate.
 *             - pem: |
 *                 -----BEGIN PUBLIC KEY-----
 *               # Seconds since 1970, for bare public keys.
 *               notBefore: 1566564633
 *               notAfter: 1881924633
 *   certificates:                                            # that backends' may lead to
 *     - name: backend-cert
 *       pem: |                                               # or der
 *         -----BEGIN CERTIFICATE-----
 *   scripts:                                                 # hooks that documents name
 *     - name: tenant.lua
 *       text: request.headers["X-Tenant"] = "blue"
 *   hooks:                                                   # what one run of a hook may take
 *     milliseconds: 5
 *     kilobytes: 1024
 *   backendJwt:                                              # absent: none is made
 *     issuer: wso2.org/products/am
 *     audience: []
 *     dialect: http://wso2.org/claims
 *     restricted: []
 *     seconds: 900
 *   endpoints:
 *     - name: products
 *       url: http://products.online:80
 *   # As policies.yaml (lib/api/limit/policies.h); absent: the defaults.
 *   policies:
 *     resourcePolicies:
 *       - five: {count: 5, unitTime: 1, timeUnit: min}
 *       - per-user: {count: 10, unitTime: 1, timeUnit: min, per: {claim: sub}}
 */
#ifndef COMPILER_CONF_H
#define COMPILER_CONF_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;
struct toolkit_inputs;

enum {
	/* The version of this format, which a new setting does not raise. During an upgrade,
	 * running pods refuse a higher number and unknown fields, so an unset field is never
	 * written. */
	STAGE_VERSION = 10,
};

/* Fills settings, securities, endpoints and policies of *ret, not its documents. err names line or
 * field. */
bool toolkit_conf_read(struct arena *a, const char *text, size_t n, struct toolkit_inputs *ret,
	struct err *err) MUST_CHECK;

/* The file for these inputs. Securities and endpoints are sorted by name. */
struct json *toolkit_conf_json(struct arena *a, const struct toolkit_inputs *in);

#endif
