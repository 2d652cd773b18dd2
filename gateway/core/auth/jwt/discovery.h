/* Finds the URL of an issuer's keys with OpenID Connect Discovery 1.0. This file does no I/O: the
 * nginx module fetches the configuration. */
#ifndef GATEWAY_CORE_AUTH_JWT_DISCOVERY_H
#define GATEWAY_CORE_AUTH_JWT_DISCOVERY_H

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;

/* Returns the URL of the issuer's OpenID configuration, or NULL if the issuer is not a valid HTTP
 * or HTTPS URL. */
const char *discovery_url(struct arena *a, const char *issuer, struct err *err) MUST_CHECK;

/* Returns the configuration's jwks_uri, which jwks_url_parse will accept, or NULL on an error. The
 * configuration must name the same issuer, and an https issuer must publish its keys by https. err
 * is safe for a log. */
const char *discovery_read(
	struct arena *a, const char *issuer, struct span configuration, struct err *err) MUST_CHECK;

#endif
