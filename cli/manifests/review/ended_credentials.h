/* Finds tokens that gateways still accept although their Security no longer does, and that the
 * upgrade therefore ends. */
#ifndef CLI_MANIFESTS_REVIEW_ENDED_CREDENTIALS_H
#define CLI_MANIFESTS_REVIEW_ENDED_CREDENTIALS_H

struct inputs;
struct review;
struct security;

/* Reports each shared key whose Secret was deleted. */
void ended_credentials_review_security(struct review *r, const struct security *s);

/* Reports the Securities that were narrowed or deleted without effect on an invalid API. */
void ended_credentials_review_api(struct review *r, const struct inputs *in);

#endif
