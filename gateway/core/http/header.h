/* Who may set which HTTP header, and the syntax of headers. */
#ifndef GATEWAY_CORE_HTTP_HEADER_H
#define GATEWAY_CORE_HTTP_HEADER_H

#include "lib/base/span.h"

enum header_author {
	HEADER_BY_CLIENT = 1 << 0, /* sent on to the backend; also applies to request hooks */
	HEADER_BY_HOOK = 1 << 1,
	HEADER_BY_EXAMPLE = 1 << 2, /* the example that a mock response is made from */
};

/* Returns whether the header is reserved, so that this author may not set it. */
bool header_is_denied(struct span name, enum header_author author);

/* Compares header names, ignoring case and treating all punctuation alike, because CGI and PHP see
 * "X_JWT.Assertion" and "X-JWT-Assertion" as one header. */
bool header_names_match(struct span x, struct span y);

/* Returns whether frameworks read a request's method from a header of this name. */
bool header_overrides_method(struct span name);

/* The headers in which a proxy tells a backend who calls. One proxy sets all of a family. */
enum identity_family {
	IDENTITY_NONE,
	IDENTITY_AUTH_REQUEST,	 /* X-Auth-Request-*, of oauth2-proxy */
	IDENTITY_FORWARDED_USER, /* X-Forwarded-User and its like */
	IDENTITY_REMOTE_USER,	 /* Remote-User and its like, of Authelia */
	IDENTITY_SSL_CLIENT,	 /* ssl-client-verify and its like, of ingress-nginx */
	IDENTITY_CLIENT_CERT,	 /* X-Forwarded-Client-Cert, of Envoy */
};

enum identity_family header_identity_family(struct span name);

bool header_name_is_valid(struct span name); /* a token of RFC 9110 */
bool header_name_is_usual(struct span name); /* letters, digits, "-" and "_" */
bool header_name_is_lower(const char *name); /* valid, and in lower case */

/* Returns whether the value is not empty and would reach a backend unchanged. */
bool header_value_is_exact(struct span value);

/* Returns the q value that an Accept header gives the media type, in thousandths. */
int accept_weight(struct span accept, const char *type);

/* Returns whether an Accept header accepts the type by name, rather than through a wildcard. */
bool accept_names(struct span accept, const char *type);

/* Returns whether the type is a text format that benefits from gzip. Event streams are excluded,
 * because proxies would hold back their events. */
bool media_type_is_compressible(struct span content_type);

#endif
