#include "api-svc/shared/neighbours.h"

#include "lib/base/arena.h"

const char *neighbour_paths_conflict(
	struct arena *a, const struct footprint *f, const struct neighbour *other)
{
	vec_foreach (const struct footprint *, held, &other->held) {
		const char *conflict =
			member_paths_conflict(a, &f->paths, &held->paths, other->name);

		if (conflict)
			return conflict;
	}
	return NULL;
}

/* Returns a host of the outer member's candidate at which the inner member is not offered. */
static const char *host_find_added(const struct footprint *candidate, const struct neighbour *inner,
	const struct footprint *held)
{
	vec_foreach (const char *, host, &candidate->hosts)
		if (!vec_has_str(&held->hosts, host) && !vec_has_str(&inner->newest.hosts, host))
			return host;
	return NULL;
}

/* Returns a host that the outer member holds, and that the inner member's candidate lacks. Both
 * members may give up a host together. */
static const char *host_find_lacking(
	const struct neighbour *inner, const struct neighbour *outer, const struct footprint *held)
{
	vec_foreach (const char *, host, &held->hosts) {
		const bool is_given_up = vec_has_str(&inner->accepted.hosts, host) &&
					 !vec_has_str(&outer->newest.hosts, host);

		if (!vec_has_str(&inner->newest.hosts, host) && !is_given_up)
			return host;
	}
	return NULL;
}

const char *neighbour_hosts_conflict(
	struct arena *a, const struct neighbour *own, const struct neighbour *other)
{
	vec_foreach (const struct footprint *, held, &other->held) {
		const char *added = footprint_contains(&own->newest, held)
					    ? host_find_added(&own->newest, other, held)
					    : NULL;
		const char *lacking = footprint_contains(held, &own->newest)
					      ? host_find_lacking(own, other, held)
					      : NULL;

		if (added || lacking)
			return arena_printf(a,
				"the %.400s of API \"%s\" would also publish API \"%s\", which lies below it; give both APIs the same host in spec.ingressHostname or spec.httpRoute",
				added ? added : lacking, added ? own->name : other->name,
				added ? other->name : own->name);
	}
	return NULL;
}
