/* OpenAPI documents as people read them in the portal.
 */
#ifndef LIB_API_DOCUMENT_OPENAPI_H
#define LIB_API_DOCUMENT_OPENAPI_H

struct arena;
struct json;

/* Returns a copy of the document (Swagger 2 or OpenAPI 3) that is safe to publish, with base_path
 * as its address. Backend addresses, credentials and scripts are removed. The root, the paths and
 * the operations keep only the extensions that callers need. */
struct json *openapi_published(struct arena *a, const struct json *document, const char *base_path);

#endif
