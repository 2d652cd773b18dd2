/* An OpenAPI document as readers of the portal get it.
 *
 * What a gateway needs to reach a backend is taken away: servers, and all extensions but those that
 * are known to be for readers. Names that a document gives itself (a property "x-id", a header
 * "x-total") are no extensions and stay, as do examples.
 */
#ifndef LIB_API_DOCUMENT_PUBLISHED_H
#define LIB_API_DOCUMENT_PUBLISHED_H

struct arena;
struct json;

/* root: OpenAPI 3 or Swagger 2. context: the base path at the gateway, which becomes the only
 * server. */
struct json *published_document(struct arena *a, const struct json *root, const char *context);

/* spec.document of a PortalAPI is JSON. A large one is that text in gzip and base64. */
const char *published_pack(struct arena *a, const char *text);

/* The JSON text of either form. NULL: stored is NULL or damaged. */
const char *published_unpack(struct arena *a, const char *stored);

#endif
