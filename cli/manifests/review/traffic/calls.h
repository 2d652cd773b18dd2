/* Finds the calls that the gateway handles differently from this version on: an encoded slash that
 * leads to an unpublished path, a body that names a stricter method, and an unlisted method. */
#ifndef CLI_MANIFESTS_REVIEW_TRAFFIC_CALLS_H
#define CLI_MANIFESTS_REVIEW_TRAFFIC_CALLS_H

struct contract;
struct review;

void calls_review(struct review *r, const struct contract *compiled);

#endif
