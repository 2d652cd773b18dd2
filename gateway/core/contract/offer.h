/* The offer is a file that names the revisions that a running gateway should serve for each member:
 * the new one (the candidate) if it is usable, and otherwise the last accepted one. The launcher or
 * gateway-local writes the file, and each nginx worker watches it. */
#ifndef GATEWAY_CORE_CONTRACT_OFFER_H
#define GATEWAY_CORE_CONTRACT_OFFER_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

#define OFFER_FILE "offer.json" /* in the run folder */

enum {
	OFFER_SLOTS = 1024, /* bounds the number of members */
};

struct offered {
	const char *name;
	const char *contract;	 /* a path unique to this revision, or NULL if nothing is offered */
	const char *error;	 /* why the contract could not be compiled, or NULL */
	const char *environment; /* the path for offered_environment_read, or NULL */
};

struct member_offer {
	const char *name; /* NULL for the default member, whose id and slot are 0 */
	int64_t id;	  /* changes when the member is deleted and created again */
	size_t slot;	  /* its index in the workers' shared memory */
	struct offered accepted;
	struct offered candidate;
	/* Issuers, one per line, whose keys the gateway needs before it becomes ready. */
	const char *new_issuers;
	const char *base_paths; /* one per line; they get 503 while no revision is served */
	bool is_late;		/* it came after the pod's start, so readiness ignores it */
	bool is_leaving;	/* its clients should reconnect, to reach its new gateway */
};

struct offer {
	struct member_offer *members;
	size_t n_members;
	bool is_incomplete; /* the members of the pod's start are still being compiled */
	bool is_rollout;    /* the pod is not ready unless it serves all accepted members */
};

bool offer_write(const char *run_dir, const struct offer *o, struct err *err) MUST_CHECK;
bool offer_read(struct arena *a, const char *path, struct offer *ret, struct err *err) MUST_CHECK;

/* Stores a revision's variables, the text of a JSON object, and sets o->environment. They contain
 * passwords, so the file is only in this process's memory. It lasts as long as the arena. */
bool offered_environment_write(
	struct arena *a, struct offered *o, const char *text, struct err *err) MUST_CHECK;

/* Returns the revision's variables as an object, or NULL on failure. */
const struct json *offered_environment_read(
	struct arena *a, const struct offered *o, struct err *err) MUST_CHECK;

#endif
