/* Requests to one repository of a registry. A 401 is answered as the registry asks: Basic, or
 * Bearer with a token service. Other fibers run while a slow registry is awaited. Messages name the
 * registry, never a password or a token.
 */
#ifndef BUILDER_SVC_REGISTRY_SESSION_H
#define BUILDER_SVC_REGISTRY_SESSION_H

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
	const char *authorization; /* the header that answered the last challenge */
	bool has_token;		   /* the token service has accepted the login */
	/* Details of the last failure: */
	bool is_untrusted; /* the certificate was refused */
	int retry_after_s; /* the delay after a 429, or 0 */
};

/* Creates a session, which is closed when the arena is freed. */
struct session *session_new(
	struct arena *a, const struct image *image, bool plain_http, struct login login);

/* Returns the URL for a path below /v2/<repository>/. */
char *session_url(const struct session *s, const char *path);

/* Returns the absolute URL of the response's Location header, or NULL. */
const char *session_location(const struct session *s, const struct http_response *r);

/* Sends a request with an optional extra header, and logs in if challenged. The response is
 * allocated in `a`. Credentials are never sent to a URL of another host.
 *
 * Fails with ERR_DENIED if the login fails, and with ERR_TIMEOUT or ERR_UNAVAILABLE if there is no
 * response or a 429.
 */
bool session_send(struct session *s, struct arena *a, struct http_request q, const char *header,
	struct http_response *ret, struct err *err) MUST_CHECK;

/* Sets ERR_DENIED with the login that was refused, and returns false. */
bool session_denied(const struct session *s, struct err *err);

#endif
