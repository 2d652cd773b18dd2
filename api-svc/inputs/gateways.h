/* Finds the gateways that have an API, and reads what SharedGateways report about themselves.
 *
 * A SharedGateway's status changes with every member's edit, so members do not depend on it. They
 * depend on its "state", a small Secret that seldom changes (ADR 152). */
#ifndef API_SVC_INPUTS_GATEWAYS_H
#define API_SVC_INPUTS_GATEWAYS_H

#include <stdint.h>

#include "lib/api/api.h"

struct inputs;
struct json;
struct needs;

#define STATUS_SHARED_GATEWAY "sharedGateway"
#define GATEWAY_STATE_KEY "state.json"

/* How much of a Security does not fit into a SharedGateway. */
#define UNFIT_ADDITIONS "additions"
#define UNFIT_ALL "all"

/* A SharedGateway's state. All members are zero if it has not written one. */
struct gateway_state {
	int64_t generation;  /* a member's routes depend on the gateway's spec */
	bool is_available;   /* one of its pods is ready */
	bool has_failed;     /* no pod is ready, and none is starting */
	bool weakens_limits; /* a pod has fewer counters than an APIPolicy needs */
	const char *address; /* of its load balancer; "" without one, and NULL without a Service */
	const char *certificate_host;  /* see workload/acme.h; may be NULL */
	const struct json *hosts;      /* the names at which all of its pods serve members */
	const struct json *unfit;      /* by member and Security: UNFIT_ADDITIONS or UNFIT_ALL */
	const struct json *unserved;   /* by member, a ready pod that cannot load it */
	const char *default_closed_by; /* see used_securities_default_closer */
	const struct json *accepted;   /* the object's last valid spec, with its generation */
};

/* Fills in->gateways, and reports a missing SharedGateway. */
void gateways_read(struct inputs *in);
void gateways_need(const struct inputs *in, struct needs *n);

/* Returns the spec that a SharedGateway has last accepted, or the API's own if `gateway` is NULL.
 * If it has accepted none, this returns its present spec. */
struct api gateways_spec(const struct inputs *in, const char *gateway);

struct gateway_state gateways_state(const struct inputs *in, const char *gateway);
const char *gateways_state_text(const struct inputs *in, const struct gateway_state *state);

/* Returns the API's offer to a SharedGateway, or NULL if it is missing or forgotten. */
const struct json *gateways_secret(const struct inputs *in, const char *gateway);

/* Returns the SharedGateway for which the API has a Secret of this name, or NULL. */
const char *gateways_find_by_secret(const struct inputs *in, const char *secret);

/* What a SharedGateway's status says of a member's revision. All fields are empty until the gateway
 * has seen that revision. */
struct member_admission {
	bool is_admitted;
	const char *reason; /* of a refusal */
	const char *message;
};

struct member_admission gateways_admission(
	const struct json *gateway, const char *member, const char *revision);

/* Returns whether allowedHosts permits a name in spec.hosts. Without that key, a gateway may list
 * any host, because only DNS leads callers to its load balancer. */
bool gateways_host_is_allowed(const struct inputs *in, const char *name);

/* Returns the message for those of the names (const char *) that are not allowed, or NULL. */
const char *gateways_hosts_refusal(const struct inputs *in, const struct vec *names);

/* Returns the entries (struct host *) of a SharedGateway's own list that allowedHosts permits. */
struct vec gateways_allowed_hosts(const struct inputs *in);

/* Returns whether the API has a Deployment, or has offered a revision to a SharedGateway. */
bool gateways_have_started(const struct inputs *in);

/* Returns whether the gateway that the API's Service selects has a ready pod. */
bool gateways_are_available(const struct inputs *in);

#endif
