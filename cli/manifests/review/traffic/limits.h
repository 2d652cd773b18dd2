/* Finds the rate limits and plans that will refuse calls which the previous release admits. */
#ifndef CLI_MANIFESTS_REVIEW_TRAFFIC_LIMITS_H
#define CLI_MANIFESTS_REVIEW_TRAFFIC_LIMITS_H

struct contract;
struct inputs;
struct review;

void limits_review(struct review *r, const struct inputs *in, const struct contract *c);

#endif
