/* Many frameworks run a call with another method if a header or the query names one. The gateway
 * checks the call with its real method, so it forwards such a call only if that check also covers
 * the named method. */
#include "gateway/core/contract/stricter.h"
#include "gateway/core/decision.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/http/reading.h"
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

/* Returns false if the query has too many parameters to be searched. */
static bool query_search(const struct decision *d, struct overrides *to)
{
	struct pairs query;

	if (d->target.query.n == 0)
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

/* Backends ignore the name's letter case, and OData calls PATCH "MERGE". */
static enum method override_parse(struct span name)
{
	for (unsigned int m = METHOD_GET; m < METHOD_OTHER; m <<= 1)
		if (span_is_nocase(name, method_name((enum method)m)))
			return (enum method)m;
	return span_is_nocase(name, "MERGE") ? METHOD_PATCH : METHOD_OTHER;
}

/* Routes the call with another method. Returns its operation, or NULL if routing refuses it. */
static const struct contract_operation *call_route(
	const struct decision *d, enum method method, struct route *ret)
{
	route_find(d->core->routes, &d->target, ret);
	route_fall_through(d->core->routes, &d->target, method, ret);
	if (!ret->path || ret->path->hidden & method ||
		route_refusal(d->a, d->core->routes, ret, &d->target, method))
		return NULL;
	const struct contract_operation *op = path_operation(ret->path, method);

	return op && op->rivals && backend_path_find_rival(d->a, op, ret) ? NULL : op;
}

static bool method_is_served_alike(const struct decision *d, enum method method)
{
	const struct contract_api *api = d->route.api;
	const struct contract_operation *own = d->verdict->operation;
	struct route route;
	const struct contract_operation *named = call_route(d, method, &route);

	if (!named || operation_is_judged(api, own) || operation_is_judged(api, named) ||
		named->endpoint != own->endpoint || named->sandbox != own->sandbox)
		return false;
	const struct span own_path = backend_path_of_call(d->a, own, &d->route);
	const struct span named_path = backend_path_of_call(d->a, named, &route);

	return own_path.n == named_path.n && memcmp(own_path.at, named_path.at, own_path.n) == 0 &&
	       guards_are_shared(
		       (struct api_operation){ api, named }, (struct api_operation){ api, own });
}

bool method_override_is_safe(struct decision *d)
{
	struct overrides found = { 0 };

	headers_search(d, &found);
	if (!query_search(d, &found))
		return decision_refuse(d, REFUSAL_METHOD_OVERRIDE);
	if (found.n == 0)
		return true;
	/* Backends disagree about which of several values counts. */
	if (found.n > 1 || !method_is_served_alike(d, override_parse(found.last)))
		return decision_refuse(d, REFUSAL_METHOD_OVERRIDE);
	d->verdict->has_method_override = true;
	return true;
}
