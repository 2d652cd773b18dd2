/* Decides which revision of one member a worker serves.
 *
 * The worker loads the offered candidate, and serves it once its credentials and its token issuers'
 * keys are available. If it refuses the candidate, it serves the accepted revision. */
#ifndef GATEWAY_NGINX_REVISION_TRIAL_H
#define GATEWAY_NGINX_REVISION_TRIAL_H

#include "gateway/core/contract/offer.h"
#include "gateway/nginx/apim.h"

/* This worker's attempt to load and serve an offered revision. */
struct trial {
	const struct offered *offered;
	struct apim *loaded; /* held while it waits for keys, credentials or its base path */
	size_t bytes;	     /* its size when it was last loaded, or 0 */
	bool is_invalid;     /* loading it again would be in vain */
	const char *reason;  /* why it is refused, or NULL */
	struct err err;
};

/* The trials of one member, in its arena. */
struct trials {
	struct trials *next;
	struct apim_member *member;
	struct member_offer offer;
	struct trial accepted;
	struct trial candidate;
	bool is_waiting; /* for the first attempt to fetch keys or stored quotas */
};

/* Takes over the caller's hold on the member, which trials_delete releases. */
struct trials *trials_new(struct apim_member *member);
void trials_delete(struct trials *t);

/* Restarts the trials whose revision has changed. The entry's texts must remain valid until the
 * next call. NULL offers nothing. */
void trials_set_offer(struct trials *t, const struct member_offer *entry);

/* For a worker or pod that starts: serves the member's last good revision without waiting. */
void trials_resume(struct apim *root, struct trials *t);

/* Loads, checks and serves the offered revisions, as far as possible. */
void trials_run(struct apim *root, struct trials *t);

/* Checks that the keys of newly added issuers have been fetched. The check applies only while the
 * gateway starts. */
bool trials_check_new_issuers(const struct apim *root, const struct trials *t, struct err *err);

/* Returns whether the pod's readiness no longer has to wait for this member. */
bool trials_have_started(const struct apim *root, const struct trials *t);

#endif
