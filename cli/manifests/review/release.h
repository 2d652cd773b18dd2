/* Finds an operator or a gateway that is older than the previous release, and so must not run
 * beside this version. The reviews report the error UpgradeNotSupported. */
#ifndef CLI_MANIFESTS_REVIEW_RELEASE_H
#define CLI_MANIFESTS_REVIEW_RELEASE_H

struct cluster;
struct inputs;
struct review;

/* Returns the RUNTIME_IMAGE of the running operator, or NULL if api-svc has no Deployment. */
const char *release_runtime_image(const struct cluster *c);

/* Returns whether the cluster runs the operator of the previous release. */
bool release_is_previous(const struct cluster *c);

void release_review_operator(const struct review *r);

/* Reports an API or a SharedGateway whose pods the previous release has not replaced yet.
 * The cluster's environment must have the image of release_runtime_image. */
void release_review_gateway(struct review *r, const struct inputs *in);

#endif
