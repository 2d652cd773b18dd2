/* Copies the registry's credentials from the administrator's Secrets to those that builds and
 * gateways use. An existing Secret that the operator did not create is never changed. */
#ifndef BUILDER_SVC_BUILD_AUTH_H
#define BUILDER_SVC_BUILD_AUTH_H

#include <stdbool.h>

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

/* Reports whether buildNamespace is set. The API's namespace then gets a pull-only password, which
 * replaces any push password left there. Without buildNamespace, auth_pull_need and auth_pull_write
 * do nothing. */
bool auth_pull_is_managed(const struct build *b);
void auth_pull_need(const struct build *b, struct needs *n);
void auth_pull_write(const struct build *b, struct plan *p);

#endif
