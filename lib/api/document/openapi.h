/* OpenAPI documents as people read them in the portal.
 */
#ifndef LIB_API_DOCUMENT_OPENAPI_H
#define LIB_API_DOCUMENT_OPENAPI_H

struct arena;
struct json;

/* A copy of the document (Swagger 2 or OpenAPI 3) without what only the gateway needs: addresses
 * and credentials of backends, scripts. Of the extensions of root, paths and operations it has
 * those that callers need to know. It is served at base_path. */
struct json *openapi_published(struct arena *a, const struct json *document, const char *base_path);

#endif
