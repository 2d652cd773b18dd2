#include "cli/toolkit/show.h"

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"

enum {
	MAX_TEXT = 64 * 1024 * 1024
};

/* "staff[admin] + key or partner[read|write]" */
static void show_requirements(
	struct str *s, const struct contract *c, const struct contract_operation *op)
{
	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];

		if (i > 0)
			str_add(s, r->entry == r[-1].entry ? " + " : " or ");
		if (r->n_issuers + r->n_schemes > 0)
			str_add(s, r->n_issuers > 0 ? c->issuers[r->issuers[0]].security
						    : c->schemes[r->schemes[0]].security);
		for (size_t k = 0; k < r->scopes.n; k++)
			str_addf(s, "%c%s%s",
				k == 0		 ? '['
				: op->all_scopes ? '+'
						 : '|',
				r->scopes.at[k], k + 1 == r->scopes.n ? "]" : "");
	}
}

static void show_security(
	struct str *s, const struct contract *c, const struct contract_operation *op)
{
	if (op->sign_in == SIGN_IN_REQUIRED)
		str_add(s, operation_checks_credentials(op) ? "sign-in, and " : "sign-in");
	if (op->sign_in == SIGN_IN_SKIPPED)
		str_add(s, "no sign-in, ");
	if (!operation_checks_credentials(op)) {
		str_add(s, operation_is_open(op) ? "open" : "");
		return;
	}
	if (op->identifies_callers)
		str_add(s, "open or ");
	if (op->n_requirements > 0 && !op->has_derived_requirements) {
		show_requirements(s, c, op);
		return;
	}
	for (size_t i = 0; i < op->n_issuers; i++) {
		const char *name = c->issuers[op->issuers[i]].security;

		if (i == 0 || !str_eq(name, c->issuers[op->issuers[i - 1]].security))
			str_addf(s, "%s%s", i ? "|" : "", name);
	}
	for (size_t i = 0; i < op->n_schemes; i++)
		str_addf(s, "%s%s", i + op->n_issuers ? "|" : "",
			c->schemes[op->schemes[i]].security);
	for (size_t i = 0; i < op->n_scopes; i++)
		str_addf(s, "%s%s", i == 0 ? " scope " : op->all_scopes ? "+" : "|", op->scopes[i]);
}

static void show_claims(struct str *s, const struct claim_rules *rules)
{
	for (size_t i = 0; i < rules->n; i++) {
		str_addf(s, " claim %s", rules->at[i].name);
		for (size_t k = 0; k < rules->at[i].values.n; k++)
			str_addf(s, "%c%s", k == 0 ? '=' : '|', rules->at[i].values.at[k]);
	}
}

static void show_tier(struct str *s, const struct tier *t)
{
	if (t->limit)
		str_addf(s, " tier %s: %lld in %lld s", t->name, (long long)t->limit->count,
			(long long)limit_window_s(t->limit));
	else if (t->name)
		str_addf(s, " tier %s: no such policy", t->name);
}

static void show_tiers(struct str *s, const struct tiers *list)
{
	for (size_t i = 0; i < list->n; i++)
		show_tier(s, &list->at[i]);
}

static void show_endpoint(struct str *s, const char *lead, const struct contract_endpoint *e)
{
	str_add(s, lead);
	for (size_t i = 0; i < e->n_urls; i++) {
		str_addf(s, "%s%s", i == 0 ? "" : e->failover ? ", else " : " or ", e->urls[i]);
		if (e->n_weights > 1)
			str_addf(s, " weight %u", e->weights[i]);
		for (size_t k = 0; k < e->n_whens; k++)
			if (e->whens[k].url == i)
				str_addf(s, " when %s: %s", e->whens[k].header,
					e->whens[k].value ? e->whens[k].value : "any value");
	}
	if (e->ejection)
		str_addf(s, ", ejected for %u s after %u failures", e->ejection->seconds,
			e->ejection->failures);
	if (e->affinity)
		str_addf(s, ", session affinity by %s",
			e->affinity->name ? e->affinity->name : "address");
	if (!str_empty(e->name))
		str_addf(s, " (%s)", e->name);
}

static void show_operation(struct str *s, const struct contract *c, const char *method,
	const char *template, const struct contract_operation *op)
{
	str_addf(s, "    %-7s %-40s ", method, template);
	show_security(s, c, op);
	show_claims(s, &op->claims);
	if (op->endpoint != SIZE_MAX)
		show_endpoint(s, " -> ", &c->endpoints[op->endpoint]);
	if (op->sandbox != SIZE_MAX)
		show_endpoint(s, " sandbox ", &c->endpoints[op->sandbox]);
	if (op->n_examples > 0)
		str_add(s, " -> examples");
	show_tier(s, &op->tier);
	if (op->fixed_response)
		str_addf(s, ", responds with %u", op->fixed_response->status);
	if (op->source_ranges)
		str_addf(s, ", source ranges: %zu allowed, %zu denied",
			op->source_ranges->allow.texts.n, op->source_ranges->deny.texts.n);
	for (size_t i = 0; i < op->n_key_locations; i++)
		str_addf(s, ", API key also in %s", c->key_locations[op->key_locations[i]].name);
	if (op->backend_path)
		str_addf(s, ", backend path %s%s", op->backend_path->template,
			op->backend_path->has_last_slash ? "/" : "");
	if (op->timeout_ms > 0)
		str_addf(s, ", timeout %u s", op->timeout_ms / 1000);
	if (op->attempts > 0)
		str_addf(s, ", retries %u", op->attempts - 1);
	if (op->max_body_bytes > 0)
		str_addf(s, ", bodies up to %lld bytes", (long long)op->max_body_bytes);
	show_tiers(s, &op->rate_limits);
	if (op->request)
		str_add(s, ", requests validated");
	if (op->n_answers > 0)
		str_add(s, ", responses validated");
	str_addc(s, '\n');
}

static void show_path(struct str *s, const struct contract *c, const struct contract_api *api,
	const struct contract_path *p)
{
	for (size_t i = 0; i < p->n_operations; i++)
		if (!p->operations[i].needs_listing)
			show_operation(s, c, api_method_name(api, p->operations[i].method),
				p->template, &p->operations[i]);
	for (unsigned int m = METHOD_GET; m < api_methods_end(api); m <<= 1)
		if (p->hidden & m)
			str_addf(s, "    %-7s %-40s hidden\n", api_method_name(api, (enum method)m),
				p->template);
}

static void show_issuer(struct arena *a, struct str *s, const struct contract_issuer *issuer)
{
	str_addf(s, "  %s: %s", issuer->security,
		issuer->ignores_iss ? "any issuer" : issuer->issuer);
	if (issuer->audience)
		str_addf(s, " audience %s", issuer->audience);
	show_claims(s, &issuer->claims);
	if (issuer->validate_subscription)
		str_add(s, ", subscriptions checked");
	str_addc(s, '\n');
	if (issuer->shared_key)
		str_addf(s, "    shared key %s\n", issuer->shared_key);
	if (issuer->jwks_url)
		str_addf(s, "    keys %s %s\n", issuer->uses_discovery ? "by discovery at" : "at",
			issuer->jwks_url);
	for (size_t i = 0; i < issuer->n_keys; i++) {
		const struct contract_key *k = &issuer->keys[i];

		str_addf(s, "    key %.16s", k->id);
		if (k->not_after)
			str_addf(s, " from %s until %s", clock_rfc3339(a, k->not_before * 1000),
				clock_rfc3339(a, k->not_after * 1000));
		str_addc(s, '\n');
	}
}

static void show_transport(struct str *s, const struct contract_transport *t)
{
	if (t->only != TRANSPORT_BOTH)
		str_addf(s, "    %s only\n", t->only == TRANSPORT_HTTPS ? "https" : "http");
	if (t->client_cert != CLIENT_CERT_NONE)
		str_addf(s, "    client certificates %s\n",
			t->client_cert == CLIENT_CERT_MANDATORY ? "mandatory" : "optional");
}

static void show_scheme(struct str *s, const struct contract_scheme *scheme)
{
	str_addf(s, "  %s: %s", scheme->security, scheme_type_name(scheme->type));
	if (scheme->type == SCHEME_OAUTH)
		str_addf(
			s, " at %s%s", scheme->key_manager.url, scheme->is_soap ? ", by SOAP" : "");
	str_addc(s, '\n');
}

/* Whose endpoints clients find here, too. */
static void show_key_manager(struct str *s, const struct contract *c)
{
	for (size_t i = 0; i < c->n_endpoints; i++)
		if (c->endpoints[i].key_manager)
			show_endpoint(s, "  /token, /authorize, /revoke, /userinfo -> ",
				&c->endpoints[i]);
	if (c->token_port != 0)
		str_addf(s, ", on port %u as well\n", c->token_port);
}

static void show_cors(struct str *s, const struct contract_cors *c)
{
	if (!c)
		return;
	str_add(s, "    cors");
	for (size_t i = 0; i < c->origins.n; i++)
		str_addf(s, " %s", c->origins.at[i]);
	str_addf(s, "%s\n", c->credentials ? ", with credentials" : "");
}

static void show_headers(struct str *s, const char *message, const struct header_rules *rules)
{
	for (size_t i = 0; rules && i < rules->n_set; i++)
		str_addf(s, "    %s header %s: %s\n", message, rules->set[i].name,
			rules->set[i].value);
	for (size_t i = 0; rules && i < rules->n_from_claims; i++)
		str_addf(s, "    %s header %s from claim %s\n", message, rules->from_claims[i].name,
			rules->from_claims[i].value);
	for (size_t i = 0; rules && i < rules->n_from_request; i++)
		str_addf(s, "    %s header %s from the request's %s\n", message,
			rules->from_request[i].name, rules->from_request[i].value);
	for (size_t i = 0; rules && i < rules->remove.n; i++)
		str_addf(s, "    %s header %s removed\n", message, rules->remove.at[i]);
}

static void show_traffic(struct str *s, const struct contract_api *api)
{
	const struct contract_authorization *service;

	if (api->source_ranges)
		str_addf(s, "    source ranges: %zu allowed, %zu denied\n",
			api->source_ranges->allow.texts.n, api->source_ranges->deny.texts.n);
	for (size_t i = 0; (service = api_service(api, i)); i++)
		str_addf(s, "    %s by %s, timeout %u ms\n",
			service_is_forward(service) ? "forward authentication" : "authorization",
			service->url, service->timeout_ms);
	show_headers(s, "request", api->traffic.request_headers);
	show_headers(s, "response", api->traffic.response_headers);
	str_add(s, api->traffic.compresses ? "    responses compressed\n" : "");
	if (api->error_body)
		str_add(s, "    errors from a template\n");
	else if (api->errors == ERRORS_PROBLEM)
		str_add(s, "    errors as problem details\n");
	str_add(s, api->allows_encoded_slashes ? "    encoded slashes allowed\n" : "");
}

char *toolkit_show(struct arena *a, const struct contract *c)
{
	struct str s;

	str_init(&s, a, MAX_TEXT);
	for (size_t i = 0; i < c->n_apis; i++) {
		const struct contract_api *api = &c->apis[i];

		str_addf(&s, "%s %s at %s/ (credentials in %s)", api->title, api->version,
			api->base_path, api->auth_header);
		show_tier(&s, &api->tier);
		show_tiers(&s, &api->rate_limits);
		str_addc(&s, '\n');
		show_transport(&s, &api->transport);
		show_cors(&s, operation_cors(api, NULL));
		show_traffic(&s, api);
		if (api->traffic.cache_s > 0)
			str_addf(&s, "    responses cached, at most %u s\n", api->traffic.cache_s);
		for (size_t p = 0; p < api->n_paths; p++)
			show_path(&s, c, api, &api->paths[p]);
	}
	str_add(&s, c->n_issuers ? "issuers\n" : "no issuers\n");
	for (size_t i = 0; i < c->n_issuers; i++)
		show_issuer(a, &s, &c->issuers[i]);
	if (c->n_schemes)
		str_add(&s, "schemes\n");
	for (size_t i = 0; i < c->n_schemes; i++)
		show_scheme(&s, &c->schemes[i]);
	show_key_manager(&s, c);
	str_addf(&s,
		"settings\n  ports http %u, https %u, metrics %u; http/2 %s\n"
		"  token cache %u entries; clock skew %lld s; backend host names %sverified\n",
		c->http_port, c->https_port, c->metrics_port, c->http2 ? "on" : "off",
		c->token_cache_entries, (long long)c->clock_skew_s,
		c->verify_hostname ? "" : "not ");
	return s.ptr;
}
