/* ConfigMaps that `apictl add api` creates for the documents of an API. They go with the API; a
 * ConfigMap that a person created stays. */
#ifndef LIB_API_APICTL_H
#define LIB_API_APICTL_H

#include <stdbool.h>
#include <stddef.h>

struct arena;
struct json;

#define APICTL "apictl" /* field manager, and value of the annotation */
#define ANNOTATION_CREATED_BY "apim.wso2.com/created-by"
#define CREATED_BY_OPERATOR "api-svc" /* a fetched document, which goes in the same way */

/* <api>-swagger of an API with one document; <api>-<i + 1>-swagger of one with several. */
char *apictl_document_name(struct arena *a, const char *api, size_t i, size_t n);

/* NULL: false. */
bool apictl_created(const struct json *config_map);

/* ConfigMaps that the spec of an API names. */
bool apictl_api_names(const struct json *api, const char *config_map);

#endif
