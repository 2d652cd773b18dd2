/* Rolls out a member of a SharedGateway. The member offers its release in its own Secret, which the
 * SharedGateway's reconcile packs for the pods. */
#ifndef API_SVC_ROLLOUT_MEMBER_H
#define API_SVC_ROLLOUT_MEMBER_H

#include "lib/plan/check.h"

struct inputs;
struct plan;
struct stage;

/* Applies the member's Secret, Service and routes. Returns the result of stage_secret_apply. */
struct check member_apply(struct plan *p, const struct inputs *in, const struct stage *release);

/* Returns condition Programmed, as far as it depends on the SharedGateway's pods. */
struct check member_programmed_check(const struct plan *p, const struct inputs *in);

/* Returns the address in a SharedGateway's state, or NULL until that gateway has served the API.
 * Before that, the API's base path may lead to another member. */
const char *member_address(const struct plan *p, const struct inputs *in, const char *gateway);

/* Returns the name that replaces that address in the API's URLs, or NULL. */
const char *member_url_host(const struct plan *p, const struct inputs *in, const char *gateway);

/* Reports the Securities that do not fit into one of the API's SharedGateways. */
void member_report_unfit(struct plan *p, const struct inputs *in, bool rolled_out);

/* Fails PolicyApplied while one of the API's SharedGateways has too few counters. */
struct check member_counters_check(const struct inputs *in);

#endif
