/* Requests to one repository of a registry. A 401 is answered as the registry asks: Basic, or
 * Bearer with a token service. Other fibers run while a slow registry is awaited. Messages name the
 * registry, never a password or a token.
 */
#ifndef BUILDER_SVC_REGISTRY_SESSION_H
#define BUILDER_SVC_REGISTRY_SESSION_H

#include <stdbool.h>

#include "builder-svc/registry/image.h"
#include "lib/base/attr.h"
#include "lib/http/http.h"

#define ACCEPT_MANIFESTS                                                                           \
	"Accept: application/vnd.oci.image.manifest.v1+json, "                                     \
	"application/vnd.oci.image.index.v1+json, "                                                \
	"application/vnd.docker.distribution.manifest.v2+json, "                                   \
	"application/vnd.docker.distribution.manifest.list.v2+json"

/* The limits of a request that carries no layer. */
extern const struct http_options registry_http;

struct session {
	struct arena *arena;
	const struct image *image;
	bool plain_http;
	struct login login;

	struct http *http;
	const char *authorization; /* of the last challenge */
	bool has_token;		   /* the token service has accepted the login */
	/* Of the last failure: */
	bool is_untrusted; /* the certificate was refused */
	int retry_after_s; /* the registry limits the rate; 0: not so */
};

/* It ends with the arena. */
struct session *session_new(
	struct arena *a, const struct image *image, bool plain_http, struct login login);

/* path: below /v2/<repository>/. */
char *session_url(const struct session *s, const char *path);

/* The URL in the response's Location; NULL: it has none. */
const char *session_location(const struct session *s, const struct http_response *r);

/* header: one more than Authorization, or NULL. The response is allocated in a. A URL of another
 * host gets no credentials. ERR_DENIED: no login could be made. ERR_TIMEOUT, ERR_UNAVAILABLE: there
 * was no response, or a 429. */
bool session_send(struct session *s, struct arena *a, struct http_request q, const char *header,
	struct http_response *ret, struct err *err) MUST_CHECK;

/* Sets ERR_DENIED with the login that was refused, and returns false. */
bool session_denied(const struct session *s, struct err *err);

#endif
