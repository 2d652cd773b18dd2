/* Finds a missing ConfigMap of the configuration, for which 0.10.0 uses the weak values of unset
 * keys. */
#ifndef CLI_MANIFESTS_REVIEW_CONFIGURATION_H
#define CLI_MANIFESTS_REVIEW_CONFIGURATION_H

struct review;

void configuration_review(const struct review *r);

#endif
