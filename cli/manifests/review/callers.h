/* Finds the callers whom 0.9.0 admits by default, and this release refuses. */
#ifndef CLI_MANIFESTS_REVIEW_CALLERS_H
#define CLI_MANIFESTS_REVIEW_CALLERS_H

struct contract;
struct inputs;
struct review;
struct security;

/* Reports the issuers whose tokens need an `audience`. */
void callers_review_security(struct review *r, const struct security *s);

/* Reports further scopes of tokens and keys, deleted Securities, and ranges that a proxy's address
 * has to pass. The contract may be NULL. */
void callers_review_api(struct review *r, const struct inputs *in, const struct contract *contract);

#endif
