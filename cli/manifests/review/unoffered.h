/* Finds the APIs whose new subscriptions need approval after the upgrade. */
#ifndef CLI_MANIFESTS_REVIEW_UNOFFERED_H
#define CLI_MANIFESTS_REVIEW_UNOFFERED_H

struct inputs;
struct review;

void unoffered_review(struct review *r, const struct inputs *in);

#endif
