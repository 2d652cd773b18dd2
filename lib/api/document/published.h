/* Prepares an OpenAPI document for the readers of the portal.
 *
 * Everything that a gateway needs to reach a backend is removed: the servers, and all extensions
 * except those known to be meant for readers. Names that the author chose, such as a property
 * "x-id" or a header "x-total", are not extensions and are kept, as are examples.
 */
#ifndef LIB_API_DOCUMENT_PUBLISHED_H
#define LIB_API_DOCUMENT_PUBLISHED_H

struct arena;
struct json;

/* Returns the published copy of an OpenAPI 3 or Swagger 2 document. `context` is the base path at
 * the gateway, which becomes the only server. */
struct json *published_document(struct arena *a, const struct json *root, const char *context);

/* Compresses a JSON text with gzip and encodes it in base64. spec.document of a PortalAPI has this
 * form if the document is large, and is plain JSON otherwise. */
const char *published_pack(struct arena *a, const char *text);

/* Returns the JSON text of a stored document in either form, or NULL if `stored` is NULL or
 * damaged. */
const char *published_unpack(struct arena *a, const char *stored);

#endif
