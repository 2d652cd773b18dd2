/* Finds the calls that pass other guards than in 0.9.0, or that inherit a route's settings. */
#ifndef CLI_MANIFESTS_REVIEW_ACCESS_H
#define CLI_MANIFESTS_REVIEW_ACCESS_H

struct contract;
struct inputs;
struct review;

void access_review(struct review *r, const struct inputs *in, const struct contract *compiled);

#endif
