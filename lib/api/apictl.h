/* ConfigMaps that `apictl add api` creates for the documents of an API. They are deleted with the
 * API, unlike a ConfigMap that a user created. */
#ifndef LIB_API_APICTL_H
#define LIB_API_APICTL_H

#include <stddef.h>

struct arena;
struct json;

#define APICTL "apictl" /* field manager, and value of the annotation */
#define ANNOTATION_CREATED_BY "apim.wso2.com/created-by"
#define CREATED_BY_OPERATOR "api-svc" /* marks a fetched document, which is deleted likewise */

/* `apictl promote` puts the digest of spec.image into this annotation of the API. Two clusters may
 * share a repository, so the API may have built that image too, which would look like a rollback.
 */
#define ANNOTATION_PROMOTED "apim.wso2.com/promoted"

/* Returns the ConfigMap name for document i of n: <api>-swagger if there is only one, and otherwise
 * <api>-<i + 1>-swagger. */
char *apictl_document_name(struct arena *a, const char *api, size_t i, size_t n);

/* Returns whether apictl created the ConfigMap. Returns false for NULL. */
bool apictl_created(const struct json *config_map);

/* Returns whether the API's spec refers to the ConfigMap as a document, an overlay or a hook. */
bool apictl_api_names(const struct json *api, const char *config_map);

#endif
