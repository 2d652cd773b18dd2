/* A CORS preflight announces a call, and is judged by the `cors` of the operation that this call
 * would reach. If the call would reach none, or a hidden one, the API's `cors` applies. */
#include "gateway/core/cors.h"
#include "gateway/core/decision.h"

/* Routes the request's target with another method. Returns the operation, or NULL. */
static const struct contract_operation *call_route(
	const struct decision *d, enum method method, struct route *ret)
{
	route_find(d->core->routes, &d->target, ret);
	route_fall_through(d->core->routes, &d->target, method, ret);
	return ret->path ? path_operation(ret->path, method) : NULL;
}

enum method preflight_route(struct decision *d)
{
	struct route route;
	struct span name;

	if (!d->route.path || decision_header(d, "access-control-request-method", &name) == 0)
		return METHOD_OPTIONS;
	const enum method method = api_find_method(d->route.api, name);

	d->announced = call_route(d, method, &route);
	d->answers_preflight = operation_cors(d->route.api, d->announced) != NULL;
	if (!d->answers_preflight || !d->announced || !d->announced->route)
		return METHOD_OPTIONS;
	d->route = route;
	return method;
}

/* Returns whether the URL has an operation for the method, whose own preflight would fail. */
static bool method_is_stricter(
	const struct decision *d, const struct contract_cors *own, const char *method)
{
	struct route route;
	const struct contract_operation *op =
		call_route(d, api_find_method(d->route.api, span_of(method)), &route);
	const struct contract_cors *other = operation_cors(route.api, op);

	return op && other != own && !cors_allows_call(other, &d->verdict->cors, method);
}

/* Returns whether the URL has a writing operation whose own preflight would fail. A browser caches
 * a preflight's result for all methods of the URL, and would then skip that one. */
static bool url_has_stricter_writer(const struct decision *d, const struct contract_cors *own)
{
	static const char *const writing[] = { "POST", "PUT", "DELETE", "PATCH" };

	for (size_t i = 0; i < ARRAY_LEN(writing); i++)
		if (method_is_stricter(d, own, writing[i]))
			return true;
	for (size_t i = 0; i < own->methods.n; i++)
		if (method_is_other(api_find_method(d->route.api, span_of(own->methods.at[i]))) &&
			method_is_stricter(d, own, own->methods.at[i]))
			return true;
	return false;
}

void preflight_answer(struct decision *d, unsigned int methods)
{
	const struct contract_cors *cors = operation_cors(d->route.api, d->announced);
	struct verdict *v = d->verdict;

	if (!cors)
		return;
	/* The name of a method is all that cors.c has, so it knows only one bit for the others. */
	methods &= METHOD_OTHER - 1;
	if (d->announced && method_is_other(d->announced->method))
		methods |= METHOD_OTHER;
	cors_preflight(d->a, cors, methods, d->request, v);
	if (d->core->contract->n_operation_traffic > 0 && v->cors.origin.n > 0 &&
		url_has_stricter_writer(d, cors))
		v->cors.max_age = "0";
}
