/* Finds the calls that the gateway forwards differently from 0.9.0. */
#ifndef CLI_MANIFESTS_REVIEW_PROXYING_H
#define CLI_MANIFESTS_REVIEW_PROXYING_H

struct contract;
struct inputs;
struct review;

void proxying_review(struct review *r, const struct inputs *in, const struct contract *compiled);

#endif
