/* Finds the calls that depend on a configuration key whose default has become stricter. */
#ifndef CLI_MANIFESTS_REVIEW_DEFAULTS_H
#define CLI_MANIFESTS_REVIEW_DEFAULTS_H

struct contract;
struct review;

/* Reports that the default Security trusts the sample certificate only because
 * trustSampleCertificate is not set. */
void defaults_review_sample_certificate(struct review *r);

/* Reports each https backend if verifyHostname is not set. */
void defaults_review_backends(struct review *r, const struct contract *contract);

#endif
