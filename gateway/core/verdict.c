#include "gateway/core/verdict.h"

/* Returns true if the result of the asynchronous operation w is available. Otherwise it sets the
 * verdict to wait for it. A caller without a `poll` callback waits only for the results that a
 * decision cannot do without. */
bool verdict_await(const struct core_request *r, struct wait *w, struct verdict *v)
{
	const bool needs_result = w->kind == WAIT_BODY || w->kind == WAIT_INTROSPECTION ||
				  w->kind == WAIT_AUTHORIZATION || w->kind == WAIT_CHALLENGE;

	if (r->poll ? r->poll(r->arg, w) : !needs_result)
		return true;
	v->kind = VERDICT_WAIT;
	v->wait = *w;
	return false;
}
