/* Finds the values that header rules take from a call: `fromClaims` and `fromRequest`. */
#include "gateway/core/auth/place.h"
#include "gateway/core/decision.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/origin.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns the path and query as the caller has spelled them, without credentials. */
static const char *call_uri(const struct decision *d)
{
	const struct span path = d->target.sent;
	const struct span query = place_strip_declared(
		d->a, d->core->contract, d->route.api, KEY_IN_QUERY, d->target.query);

	return arena_printf(
		d->a, "%.*s%.*s", (int)path.n, path.at, (int)query.n, query.n > 0 ? query.at : "");
}

/* Returns "" unless Host is a host and a port. With a character such as "?" or "@", the caller
 * could change the path or the host that the backend finds in the URL. */
static const char *call_url(const struct decision *d)
{
	struct origin origin;
	struct span host;

	if (decision_header(d, "host", &host) != 1 || !origin_parse_authority(host, &origin))
		return "";
	return arena_printf(d->a, "%s://%.*s%s", d->request->is_https ? "https" : "http",
		(int)host.n, host.at, call_uri(d));
}

static const char *path_without_last_slash(struct arena *a, struct span path)
{
	return arena_dupn(a, path.at, path.n - (path.n > 0 && path.at[path.n - 1] == '/'));
}

/* Returns the start of the path below the base path that `backendPath` has cut off, or has replaced
 * before its "*". */
static const char *path_find_removed(const struct decision *d, const struct backend_path *p)
{
	const struct span called = route_forward(d->a, &d->route, span_of(""));
	const char *caller = path_without_last_slash(d->a, called);
	const char *backend = path_without_last_slash(d->a, backend_path_apply(d->a, p, called));
	struct path_prefixes prefixes;
	const bool has_rest = backend_path_prefixes(d->a, p, called, &prefixes);

	if (has_rest) {
		caller = prefixes.caller;
		backend = prefixes.backend;
	}
	if (str_ends(caller, backend))
		return arena_dupn(d->a, caller, strlen(caller) - strlen(backend));
	return has_rest ? caller : "";
}

static const char *call_prefix(const struct decision *d)
{
	const struct backend_path *p = d->verdict->operation->backend_path;
	const struct route base_route = { .rest = span_of(d->route.api->base_path) };
	const struct span base = route_forward(d->a, &base_route, span_of(""));

	return arena_printf(d->a, "%.*s%s", (int)base.n, base.at, p ? path_find_removed(d, p) : "");
}

static struct span request_value_find(const struct decision *d, enum request_value value)
{
	switch (value) {
	case REQUEST_ADDRESS:
		return d->request->client;
	case REQUEST_URI:
		return span_of(call_uri(d));
	case REQUEST_URL:
		return span_of(call_url(d));
	case REQUEST_PREFIX:
		return span_of(call_prefix(d));
	case REQUEST_ID:
		return d->request->id;
	case REQUEST_VALUE_UNKNOWN:
		break;
	}
	return span_of("");
}

static struct span *request_values_find(const struct decision *d, const struct header_rules *rules)
{
	struct span *values = arena_alloc(d->a, rules->n_from_request * sizeof(*values));

	for (size_t i = 0; i < rules->n_from_request; i++) {
		const struct span value =
			request_value_find(d, request_value_parse(rules->from_request[i].value));

		values[i] = header_value_is_exact(value) ? value : span_of("");
	}
	return values;
}

void header_values_find(struct decision *d)
{
	const struct header_rules *rules = verdict_traffic(d->verdict)->request_headers;

	if (rules && rules->n_from_claims > 0)
		d->verdict->claim_values = header_rules_claims(d->a, rules, d->token);
	if (rules && rules->n_from_request > 0)
		d->verdict->request_values = request_values_find(d, rules);
}
