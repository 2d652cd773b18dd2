#include "api-svc/shared/neighbours.h"

#include "api-svc/expose/routes.h"
#include "lib/api/host.h"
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

static bool footprint_covers(struct arena *a, const struct footprint *f, const char *route)
{
	return routes_cover(a, &f->hosts, &f->paths.hosts, route);
}

/* Returns a route of the outer member's candidate that would publish the inner member. */
static const char *host_find_added(struct arena *a, const struct footprint *candidate,
	const struct neighbour *inner, const struct footprint *held)
{
	vec_foreach (const char *, host, &candidate->hosts)
		if (!footprint_covers(a, held, host) && !footprint_covers(a, &inner->newest, host))
			return host;
	return NULL;
}

/* Returns a route that the outer member holds, and that the inner member's candidate lacks. Both
 * members may give up a route together. */
static const char *host_find_lacking(struct arena *a, const struct neighbour *inner,
	const struct neighbour *outer, const struct footprint *held)
{
	vec_foreach (const char *, host, &held->hosts) {
		const bool is_given_up =
			footprint_covers(a, &inner->accepted, host) &&
			!routes_cover(a, &outer->newest.hosts, &inner->newest.paths.hosts, host);

		if (!footprint_covers(a, &inner->newest, host) && !is_given_up)
			return host;
	}
	return NULL;
}

const char *neighbour_hosts_conflict(
	struct arena *a, const struct neighbour *own, const struct neighbour *other)
{
	vec_foreach (const struct footprint *, held, &other->held) {
		const char *added = footprint_leads_to(&own->newest, held)
					    ? host_find_added(a, &own->newest, other, held)
					    : NULL;
		const char *lacking = footprint_leads_to(held, &own->newest)
					      ? host_find_lacking(a, own, other, held)
					      : NULL;
		const char *reason =
			hosts_overlap(&own->newest.paths.hosts, &held->paths.hosts)
				? "which lies below it; give both APIs the same host in spec.ingressHostname or spec.httpRoute"
				: "because their paths overlap and a proxy may pass on another Host; publish both APIs through that proxy, or neither";

		if (added || lacking)
			return arena_printf(a,
				"the %.400s of API \"%s\" would also publish API \"%s\", %s",
				added ? added : lacking, added ? own->name : other->name,
				added ? other->name : own->name, reason);
	}
	return NULL;
}
