/* Checks that a revision of a named member has room beside the other members. The default member
 * passes all checks. */
#ifndef GATEWAY_NGINX_REVISION_ROOM_H
#define GATEWAY_NGINX_REVISION_ROOM_H

#include "gateway/nginx/apim.h"

/* Estimates the memory of a revision that has just been loaded. Allocations are not measured, so
 * that all workers and pods reach the same result. */
size_t room_estimate_bytes(const struct apim *m);

/* Fails if `bytes` and the revisions of all other members exceed this worker's budget. An edit that
 * does not grow never fails. */
bool room_check_memory(const struct apim *root, const struct apim_member *member, size_t bytes,
	bool is_candidate, struct err *err);

/* Returns how much of the budget for new members is taken. */
size_t room_used_percent(const struct apim *root);

/* Fails if another member serves a path that the revision claims. */
bool room_check_paths(const struct apim *m, struct err *err);

#endif
