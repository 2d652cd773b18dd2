#include "gateway/core/method_override.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/stricter.h"
#include "gateway/core/decision.h"
#include "gateway/core/encoded_slash.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/override/field.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* The methods that a request names. */
struct overrides {
	size_t n;
	struct span last;
};

static void override_add(struct span value, struct overrides *to)
{
	if (value.n == 0)
		return;
	to->n++;
	to->last = span_trim(value);
}

static void headers_search(const struct decision *d, struct overrides *to)
{
	struct pairs headers = { 0 };

	if (d->request->headers)
		d->request->headers(d->request->arg, d->a, &headers);
	for (size_t i = 0; i < headers.n; i++)
		if (header_overrides_method(headers.at[i].name))
			override_add(headers.at[i].value, to);
}

/* Returns whether the query contains the word "method", or an escape that could hide it. */
static bool query_may_name_method(struct span query)
{
	for (size_t i = 0; i < query.n; i++)
		if (query.at[i] == '%' ||
			((query.at[i] | 0x20) == 'm' &&
				span_starts_nocase(span_from(query, i), "method")))
			return true;
	return false;
}

/* Returns false if the query has too many parameters to be searched. */
static bool query_search(const struct decision *d, struct overrides *to)
{
	struct pairs query;

	/* Most queries need no parsing. A short one cannot have too many parameters. */
	if (d->target.query.n <= PAIRS_MAX && !query_may_name_method(d->target.query))
		return true;
	if (!pairs_parse(d->a, span_from(d->target.query, 1), ESCAPING_FORM, &query))
		return false;
	for (size_t i = 0; i < query.n; i++) {
		struct span keys, value;

		if (!name_may_mean(query.at[i].name, span_of("_method"), &keys))
			continue;
		if (!text_unescape(d->a, query.at[i].value, ESCAPING_FORM, &value))
			value = query.at[i].value;
		override_add(value, to);
	}
	return true;
}

/* Routes the call with another method. Returns its operation, or NULL if routing refuses it. */
static const struct contract_operation *call_route(
	const struct routed_call *call, enum method method, struct route *ret)
{
	route_find(call->table, call->target, ret);
	route_fall_through(call->table, call->target, method, ret);
	if (!ret->path || ret->path->hidden & method ||
		route_refusal(call->a, call->table, ret, call->target, method))
		return NULL;
	const struct contract_operation *op = path_operation(ret->path, method);
	const struct routed_call named = { call->a, call->table, call->target, ret, op };

	if (!op || encoded_slash_leaves_routes(&named))
		return NULL;
	return op->rivals && backend_path_find_rival(call->a, op, ret) ? NULL : op;
}

static bool method_is_served_alike(const struct routed_call *call, enum method method)
{
	const struct contract_api *api = call->route->api;
	const struct contract_operation *own = call->operation;
	struct route route;
	const struct contract_operation *named = call_route(call, method, &route);

	if (!named || operation_is_judged(api, own) || operation_is_judged(api, named) ||
		named->endpoint != own->endpoint || named->sandbox != own->sandbox)
		return false;
	const struct span own_path = backend_path_of_call(call->a, own, call->route);
	const struct span named_path = backend_path_of_call(call->a, named, &route);

	return own_path.n == named_path.n && memcmp(own_path.at, named_path.at, own_path.n) == 0 &&
	       guards_are_shared(
		       (struct api_operation){ api, named }, (struct api_operation){ api, own });
}

/* Returns whether a call may name the method as its override. Other methods than the usual ones
 * can be sent only directly. */
static bool override_is_allowed(const struct routed_call *call, enum method method)
{
	/* MERGE counts as PATCH, but a route may also list it. */
	const enum method merge = api_find_method(call->route->api, span_of("MERGE"));

	return !method_is_other(method) && method_is_served_alike(call, method) &&
	       (method != METHOD_PATCH || merge == METHOD_OTHER ||
		       method_is_served_alike(call, merge));
}

bool method_override_is_safe(struct decision *d)
{
	struct overrides found = { 0 };

	headers_search(d, &found);
	if (!query_search(d, &found))
		return decision_refuse(d, REFUSAL_METHOD_OVERRIDE);
	if (found.n == 0)
		return true;
	const struct routed_call call = decision_call(d);

	/* Backends disagree about which of several values counts. */
	if (found.n > 1 || !override_is_allowed(&call, override_parse(found.last)))
		return decision_refuse(d, REFUSAL_METHOD_OVERRIDE);
	d->verdict->has_method_override = true;
	return true;
}

/* Returns whether the method is hidden at the call's URL, or admits fewer callers than the call's
 * own. `route` is the result of route_find. */
static bool method_is_restricted(
	const struct routed_call *call, struct route route, enum method method)
{
	const struct contract_api *api = call->route->api;

	route_fall_through(call->table, call->target, method, &route);
	const struct contract_operation *op =
		route.path ? contract_path_operation(route.path, method) : NULL;

	if ((route.path && route.path->hidden & method) || call_has_rival_for_method(call, method))
		return true;
	if (op && op->rivals && backend_path_find_rival(call->a, op, &route))
		return true;
	return op && access_is_stricter((struct api_operation){ api, op },
			     (struct api_operation){ api, call->operation });
}

unsigned int method_overrides_in_body(const struct routed_call *call)
{
	/* Rails sends _method=post for a link that posts. */
	unsigned int allowed = METHOD_POST;
	/* OPA may forbid any method. Forward authentication does not count, because the edit forms
	 * of Rails and Laravel would then fail behind every sign-in. */
	bool needs_search =
		call->operation->reaches_stricter_method || api_asks_opa(call->route->api);
	struct route route;

	route_find(call->table, call->target, &route);
	for (unsigned int m = METHOD_GET; !needs_search && m < api_methods_end(route.api); m <<= 1)
		needs_search = m != METHOD_POST && m != METHOD_OTHER &&
			       method_is_restricted(call, route, (enum method)m);
	if (!needs_search)
		return 0;
	for (unsigned int m = METHOD_GET; m < METHOD_OTHER; m <<= 1)
		if (m != METHOD_POST && override_is_allowed(call, (enum method)m))
			allowed |= m;
	return allowed;
}
