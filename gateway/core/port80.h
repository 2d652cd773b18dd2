/* Decides about requests on the listener behind a load balancer's port 80. That listener reaches no
 * API. It redirects to HTTPS, and passes ACME's HTTP-01 challenges (RFC 8555, 8.3) to a solver.
 *
 * Any pod of the namespace can pose as a solver, and no policy applies here. So a solver gets only
 * a host and a token, and the caller gets only a short text. */
#ifndef GATEWAY_CORE_PORT80_H
#define GATEWAY_CORE_PORT80_H

#include <stdint.h>

struct arena;
struct core_request;
struct verdict;

struct port80 {
	uint16_t https_port; /* the target of redirects */
	const char *solvers; /* "shop.example=solver:8089,…", or NULL */
};

/* Sets *ret to VERDICT_ANSWER, or to VERDICT_WAIT for a solver's response. */
void port80_decide(const struct port80 *listener, struct arena *a, const struct core_request *r,
	struct verdict *ret);

#endif
