#include "compiler/setting/backends.h"

#include "compiler/openapi/endpoint.h"
#include "compiler/openapi/endpoint_config.h"
#include "compiler/setting/value.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	DEFAULT_FAILURES = 5,
	DEFAULT_EJECTION_S = 30,
	FIRST_CLIENT_ERROR = 400,
	FIRST_SERVER_ERROR = 500,
	LAST_SERVER_ERROR = 599,
	MAX_FAILURE_PERCENT = 99, /* a circuit opens above the percentage, so never with 100 */
	MAX_OPEN_S = 3600,
};

/* Reads a backend that has either a `url`, which must contain "://", or a `targetEndpoint`, which
 * must not. */
static struct model_target *target_read(const struct setting *s, struct place entry)
{
	const struct place url = place_get(s->r, entry, "url");
	const struct place name = place_get(s->r, entry, "targetEndpoint");
	const struct place p = url.at ? url : name;
	const char *text = json_str(p.at);
	const bool has_scheme = text && strstr(text, "://");

	if ((url.at && name.at) || (!url.at && !name.at))
		reader_refuse(s->r, "InvalidEndpoint", entry, "has %s; write one of them",
			url.at ? "both url and targetEndpoint" : "neither url nor targetEndpoint");
	else if (text && (url.at ? has_scheme : !has_scheme))
		return endpoint_target_of(s->r, s->m, p, text);
	else if (url.at)
		reader_refuse(s->r, "InvalidEndpoint", p,
			"is not a URL with a scheme; write one such as http://orders:8000");
	else
		reader_refuse(s->r, "InvalidEndpoint", p,
			"is not the name of a TargetEndpoint; write a URL as url instead");
	return NULL;
}

/* Returns the path of the document's server, ignoring errors in `servers`. Returns "/" if the
 * document has x-wso2-production-endpoints, because `servers` then describes the gateway rather
 * than the backend. */
static const char *server_path(const struct setting *s)
{
	struct toolkit_diagnostics ignored = { 0 };
	struct reader r = *s->r;
	const char *url;

	r.diagnostics = &ignored;
	url = r.swagger2 ? json_get_str(r.root, "basePath")
			 : endpoint_server_url(&r, (struct place){ .path = "", .at = r.root });
	return url && !json_get(r.root, "x-wso2-production-endpoints") ? endpoint_url_path(r.a, url)
								       : "/";
}

static void path_check(const struct setting *s, const struct model_target *t)
{
	const char *path = server_path(s);
	const char *authority = t->url ? strstr(t->url, "://") : NULL;

	if (authority && !strchr(authority + strlen("://"), '/') && !str_eq(path, "/"))
		reader_warn(s->r, "BackendPathMissing", t->place,
			"has no path, so the backend gets calls without the document's %.200s; "
			"write %.200s%.200s, or end the URL with \"/\" if that is right",
			path, t->url, path);
}

static const char *when_header_read(struct reader *r, struct place p)
{
	const struct span name = span_of(json_str(p.at));

	if (name.n > HEADER_RULES_MAX_NAME || !header_name_is_valid(name))
		value_refuse(r, p, "a header name such as X-Canary");
	return str_lower(r->a, name.at);
}

/* Reads when.value. Errors do not quote it, because it may be a secret. */
static const char *when_value_read(struct reader *r, struct place p)
{
	const char *value = reader_text(r, p.at);
	const char *why = value ? header_rule_value_error(value) : "is not a string; write one";

	if (!why && !header_value_is_exact(span_of(value)))
		why = "is empty, or begins or ends with a blank; remove the blanks, or the field for any value";
	if (p.at && why)
		reader_refuse(r, "InvalidSetting", p, "%s", why);
	else if (value && strchr(value, '*'))
		reader_note(r, p,
			"has a *, which is compared as plain text and is not a wildcard; write the header's exact value, or remove the field for any value");
	return value;
}

/* Reads the `when` of the backend that was added last. The condition refers to its backend by an
 * index, the member `url`. */
static void when_read(const struct setting *s, struct place p, struct model_endpoint *e)
{
	static const char *const known[] = { "header", "value", NULL };
	struct contract_endpoint *c = &e->contract;
	struct contract_when when = { .url = (uint32_t)e->targets.n - 1 };

	if (!value_is_object(s->r, p, known))
		return;
	when.header = when_header_read(s->r, place_get(s->r, p, "header"));
	when.value = when_value_read(s->r, place_get(s->r, p, "value"));
	/* An earlier backend shadows this one if it matches the same header with any value or with
	 * the same value. */
	for (const struct contract_when *earlier = c->whens; earlier < c->whens + c->n_whens;
		earlier++)
		if (*when.header && str_eq(earlier->header, when.header) &&
			(!earlier->value || str_eq(earlier->value, when.value)))
			reader_refuse(s->r, "InvalidEndpoint", p,
				"never applies, because the earlier backend [%u] gets these calls; give each its own value",
				earlier->url);
	c->whens[c->n_whens++] = when;
}

/* Returns the endpoint for a list of backends, or NULL if no entry is valid. */
static struct model_endpoint *list_read(const struct setting *s, const char *owner)
{
	static const char *const known[] = { "url", "targetEndpoint", "weight", "when", NULL };
	struct model_endpoint *e;
	bool is_any_used = false;
	size_t i = 0;

	if (!value_is_list(s->r, s->p, CONTRACT_MAX_TARGETS, "[{url: \"http://orders:8000\"}]"))
		return NULL;
	e = endpoint_of_backends(s->r, s->m, s->p, owner);
	e->contract.weights =
		arena_alloc(s->r->a, json_len(s->p.at) * sizeof(*e->contract.weights));
	e->contract.whens = arena_alloc(s->r->a, json_len(s->p.at) * sizeof(*e->contract.whens));
	json_foreach (v, s->p.at) {
		const struct place entry = place_element(s->r, s->p, i++, v);
		const struct place weight = place_get(s->r, entry, "weight");
		const struct place when = place_get(s->r, entry, "when");
		/* By default, a backend with `when` gets only the calls that match it. */
		const uint32_t default_weight = when.at ? 0 : 1;
		struct model_target *t =
			value_is_object(s->r, entry, known) ? target_read(s, entry) : NULL;

		/* An invalid entry counts as used, so that it causes no second error. */
		is_any_used |= !t || json_get_int(v, "weight", default_weight) != 0;
		if (!t)
			continue;
		vec_add(s->r->a, &e->targets, t);
		/* A route's paths are not the document's. */
		if (!s->op || (!s->op->route && !s->op->forwarder))
			path_check(s, t);
		e->contract.weights[e->contract.n_weights++] =
			weight.at ? value_integer(s->r, weight, 0, CONTRACT_MAX_WEIGHT)
				  : default_weight;
		when_read(s, when, e);
	}
	if (!is_any_used)
		reader_refuse(s->r, "InvalidEndpoint", s->p,
			"all weights are 0; give at least one backend a higher weight");
	return e->targets.n > 0 ? e : NULL;
}

/* Reads a route's list. Its name depends only on the route's, so that other routes do not reset its
 * state. */
static struct model_endpoint *route_list_read(const struct setting *s, struct model_route *route)
{
	const char *hash = sha256_hex(s->r->a, route->name, strlen(route->name));

	if (!route->rule.backends)
		route->rule.backends = list_read(s, arena_printf(s->r->a, "route_%.8s", hash));
	return route->rule.backends;
}

/* Reads an operation's own list. All operations of a rule share one endpoint, so that its weights
 * and failure counts apply to their calls together. Its name counts only the rules with backends,
 * so that other rules do not reset its state. */
static struct model_endpoint *operation_list_read(const struct setting *s)
{
	size_t n_lists = 0;

	if (s->op->route && json_get(s->op->route->rule.place.at, "backends") == s->p.at)
		return route_list_read(s, s->op->route);
	if (s->op->inherited && json_get(s->op->inherited->place.at, "backends") == s->p.at)
		return route_list_read(s, s->op->forwarder);
	vec_foreach (struct model_rule *, rule, &s->m->rules) {
		const struct json *list = json_get(rule->place.at, "backends");

		n_lists += list != NULL;
		if (list != s->p.at)
			continue;
		if (!rule->backends)
			rule->backends = list_read(s, arena_printf(s->r->a, "rule%zu", n_lists));
		return rule->backends;
	}
	return NULL;
}

void backends_read(const struct setting *s)
{
	if (!s->op) {
		s->m->backends = list_read(s, NULL);
		return;
	}
	struct model_endpoint *own = operation_list_read(s);

	if (own && !s->op->is_mocked)
		s->op->production = own;
}

void backends_read_ejection(const struct setting *s)
{
	static const char *const known[] = { "failures", "seconds", NULL };
	const struct place failures = place_get(s->r, s->p, "failures");
	const struct place seconds = place_get(s->r, s->p, "seconds");
	struct contract_ejection *e = arena_alloc(s->r->a, sizeof(*e));

	if (!value_is_object(s->r, s->p, known))
		return;
	e->failures = failures.at ? value_integer(s->r, failures, 1, CONTRACT_MAX_FAILURES)
				  : DEFAULT_FAILURES;
	e->seconds = seconds.at ? value_integer(s->r, seconds, 1, CONTRACT_MAX_EJECTION_S)
				: DEFAULT_EJECTION_S;
	s->m->ejection = e;
}

void backends_read_breaker(const struct setting *s)
{
	static const char *const known[] = { "failurePercent", "seconds", NULL };
	const struct place percent = place_get(s->r, s->p, "failurePercent");
	const struct place seconds = place_get(s->r, s->p, "seconds");
	struct contract_breaker *b = arena_alloc(s->r->a, sizeof(*b));

	if (!value_is_object(s->r, s->p, known))
		return;
	*b = endpoint_config_default_breaker();
	if (percent.at)
		b->percent = value_integer(s->r, percent, 1, MAX_FAILURE_PERCENT);
	if (seconds.at)
		b->reset_ms = 1000 * value_integer(s->r, seconds, 1, MAX_OPEN_S);
	b->codes.n = LAST_SERVER_ERROR - FIRST_SERVER_ERROR + 1;
	b->codes.at = arena_alloc(s->r->a, b->codes.n * sizeof(*b->codes.at));
	for (size_t i = 0; i < b->codes.n; i++)
		b->codes.at[i] = (uint16_t)(FIRST_SERVER_ERROR + i);
	s->m->breaker = b;
	s->m->has_default_breaker = s->is_default;
}

void backends_read_retry_on(const struct setting *s)
{
	struct contract_codes codes = { 0 };

	if (!value_is_list(s->r, s->p, CONTRACT_MAX_CODES, "[502, 503]"))
		return;
	codes.at = arena_alloc(s->r->a, json_len(s->p.at) * sizeof(*codes.at));
	json_foreach (v, s->p.at) {
		const struct place at = place_element(s->r, s->p, codes.n, v);

		codes.at[codes.n++] =
			(uint16_t)value_integer(s->r, at, FIRST_CLIENT_ERROR, LAST_SERVER_ERROR);
	}
	if (s->op) {
		setting_traffic(s)->retry_codes = codes;
		return;
	}
	s->m->retry_on = codes;
	s->m->has_default_retry_on = s->is_default;
}

void backends_apply_settings(struct model *m)
{
	vec_foreach (struct model_endpoint *, e, &m->endpoints) {
		if (e->targets.n > 1)
			e->contract.ejection = m->ejection;
		if (m->breaker && !(m->has_default_breaker && e->contract.breaker))
			e->contract.breaker = m->breaker;
		if (m->retry_on.n > 0 &&
			!(m->has_default_retry_on && e->contract.retry_codes.n > 0))
			e->contract.retry_codes = m->retry_on;
	}
}

bool backends_are_retried(const struct model_operation *op, const struct model_endpoint *e)
{
	if (op->contract.attempts > 0)
		return op->contract.attempts > 1;
	return e && e->contract.retries > 0;
}

bool backends_are_given(struct model *m, const struct model_operation *op)
{
	return setting_place(m, op, "x-apim-backends").at != NULL;
}
