/* Finds the calls that the previous release admits and this version may not, although the API stays
 * valid. */
#ifndef CLI_MANIFESTS_REVIEW_GUARDS_H
#define CLI_MANIFESTS_REVIEW_GUARDS_H

struct contract;
struct inputs;
struct review;

/* Adds the warning ChangedByUpgrade for each, while the cluster runs the previous release. */
void guards_review(struct review *r, const struct inputs *in, const struct contract *c);

#endif
