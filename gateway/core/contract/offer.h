/* The offer is a file that names the revisions of the configuration that a running gateway should
 * serve: the new one (the candidate) if it is usable, and otherwise the last accepted one. The
 * launcher or gateway-local writes the file, and each nginx worker watches it. */
#ifndef GATEWAY_CORE_CONTRACT_OFFER_H
#define GATEWAY_CORE_CONTRACT_OFFER_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct arena;
struct err;

#define OFFER_FILE "offer.json" /* in the run folder */

struct offered {
	const char *name;
	const char *contract; /* a path unique to this revision, or NULL if nothing is offered */
	const char *error;    /* why the contract could not be compiled, or NULL */
};

struct offer {
	struct offered accepted;
	struct offered candidate;
	/* Issuers, one per line, whose keys the gateway needs before it becomes ready. */
	const char *new_issuers;
};

bool offer_write(const char *run_dir, const struct offer *o, struct err *err) MUST_CHECK;
bool offer_read(struct arena *a, const char *path, struct offer *ret, struct err *err) MUST_CHECK;

#endif
