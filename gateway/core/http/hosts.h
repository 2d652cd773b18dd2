/* Selects the member of a shared gateway for a request: its Host selects some members, and its path
 * selects one of them (members.h).
 *
 * The first of these that exists takes a host name:
 *
 * 1. the exact entry of the gateway's list;
 * 2. a member with hosts, whose Service has that name in the cluster;
 * 3. nobody, if a member names the host but the gateway has dropped it;
 * 4. a wildcard of the list.
 *
 * Members without hosts are served at every name and address, unless that redirects. */
#ifndef GATEWAY_CORE_HTTP_HOSTS_H
#define GATEWAY_CORE_HTTP_HOSTS_H

#include <stdint.h>

#include "lib/base/span.h"
#include "lib/base/vec.h"

struct arena;
struct contract;
struct host_table;

/* `hosts` is the gateway's list (struct host *), which may be empty. The table borrows it and the
 * namespace. */
struct host_table *host_table_new(struct arena *a, const struct vec *hosts, const char *ns);

/* Adds a member with the claims of its contract, or with its file base-paths if `c` is NULL. */
void host_table_add(struct host_table *t, const char *name, const struct contract *c,
	const char *base_paths, void *member);

struct host_request {
	struct span host;	 /* the Host header, which is empty if there is none */
	struct span target_host; /* of an absolute target, without a port or last dot, or empty */
	struct span target;	 /* the path and query, as they were sent */
};

/* At most one of member, redirect_to and is_malformed is set. None is set for "/health" and
 * "/health/", which belong to the pod. */
struct host_selection {
	void *member;
	const char *host; /* what the member gets as Host; NULL if that is the caller's */
	const char *redirect_to;
	uint16_t port; /* of the Host header, or 0 */
	bool is_malformed;
};

struct host_selection host_table_select(
	struct arena *a, const struct host_table *t, const struct host_request *r);

/* Returns the Host that backends and authorization services get for the caller's. It has no last
 * dot, which would evade their rules for a name. `s` is zero in a dedicated gateway. */
struct span host_to_pass_on(struct arena *a, const struct host_selection *s, struct span sent);

#endif
