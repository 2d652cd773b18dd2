/* Finds the entries of a Security that will refuse tokens which 0.10.0 accepts. */
#ifndef CLI_MANIFESTS_REVIEW_TOKENS_H
#define CLI_MANIFESTS_REVIEW_TOKENS_H

struct review;
struct security;

void tokens_review_security(struct review *r, const struct security *s);

#endif
