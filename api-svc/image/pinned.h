/* Runs the documents of a pinned image on the operator's runtime image (ADR 48).
 *
 * Two init containers prepare the pod. The first copies our program gateway-copy out of the runtime
 * image. The second runs that program in the pinned image, and copies the documents and hooks.
 */
#ifndef API_SVC_IMAGE_PINNED_H
#define API_SVC_IMAGE_PINNED_H

#include "lib/plan/check.h"

struct inputs;
struct pod;

/* The names of the two init containers. */
#define PINNED_COPIER "apim-copier"
#define PINNED_CONTAINER "apim-documents"

/* On the Deployment: the runtime image that its pods run, or that their image was built from. */
#define ANNOTATION_RUNTIME "apim.wso2.com/runtime"

/* Returns that annotation of the live Deployment, or NULL. */
const char *runtime_of_deployment(const struct inputs *in);

/* Makes the gateway's container run the runtime image, and adds the pull Secrets for it. */
void runtime_fill(const struct inputs *in, struct pod *pod);

/* Moves the gateway's image to an init container, unless the pod has one already, and calls
 * runtime_fill. The gateway's container must be complete, because the init containers get its
 * resources and security context. */
void pinned_fill(const struct inputs *in, struct pod *pod);

/* Returns the pinned image of the live Deployment, or NULL if it has none. */
const char *pinned_image(const struct inputs *in);

/* Fails the condition Programmed if new pods do not start because of their image's documents, and
 * otherwise returns CHECK_NONE. No retry can help these pods. */
struct check pinned_check(const struct inputs *in);

#endif
