/* `check --complete`: warns of the Securities, RateLimitings, plans and SharedGateways that the
 * files name but lack. Built-in ones are exempt, and so are those of APIPolicies, which an
 * administrator keeps. */
#ifndef CLI_MANIFESTS_REFERENCES_H
#define CLI_MANIFESTS_REFERENCES_H

#include "cli/manifests/cluster.h"

/* Checks the names in the API's spec and documents. */
void references_check_api(
	struct reader *r, struct place place, const struct cluster *c, const struct inputs *in);

/* Checks the names in documents that belong to no API. */
void references_check_documents(
	struct reader *r, const struct cluster *c, const char *ns, const struct toolkit_scan *scan);

/* Checks the plans of a Security's consumers. */
void references_check_security(struct reader *r, const struct cluster *c, const struct manifest *m);

#endif
