/* Finds an operator or a gateway that is older than the previous release, and so must not run
 * beside this version. Both functions report the error UpgradeNotSupported. */
#ifndef CLI_MANIFESTS_REVIEW_RELEASE_H
#define CLI_MANIFESTS_REVIEW_RELEASE_H

struct inputs;
struct review;

void release_review_operator(const struct review *r);

/* Reports an API or a SharedGateway whose pods the previous release has not replaced yet. */
void release_review_gateway(struct review *r, const struct inputs *in);

#endif
