/* Copies the registry's credentials from the administrator's Secret to the one that builds
 * use. An existing Secret that the operator did not create is never changed. */
#ifndef BUILDER_SVC_BUILD_AUTH_H
#define BUILDER_SVC_BUILD_AUTH_H

#include "builder-svc/registry/image.h"
#include "lib/api/object.h"

struct build;
struct needs;
struct plan;

/* The Secret in the API's namespace with which gateway pods pull their image. Builds also push with
 * it, unless the setting buildNamespace gives them a namespace of their own. */
#define CREDENTIALS_SECRET "docker-registry-credentials"
#define PUSH_SECRET "docker-registry-push" /* in buildNamespace */

/* On a Secret with an Amazon ECR token, these record its expiry and the version of the key that
 * obtained it. */
#define ANNOTATION_EXPIRES_AT "apim.wso2.com/expires-at"
#define ANNOTATION_GOT_WITH "apim.wso2.com/got-with"

/* Sets b->auth. */
void auth_read(struct build *b);

/* Returns the login for the image's registry from the push credentials. */
struct login auth_login(const struct build *b, const struct image *image);

/* The Secret that builds push with. */
struct ref auth_push_secret(const struct build *b);
void auth_push_need(const struct build *b, struct needs *n);
void auth_push_write(const struct build *b, struct plan *p);

/* Requests the pull password, because no image is built that gateways could not pull. api-svc
 * copies that password to the API's namespace. */
void auth_pull_need(const struct build *b, struct needs *n);

#endif
