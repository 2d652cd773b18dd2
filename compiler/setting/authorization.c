#include "compiler/setting/authorization.h"

#include "compiler/setting/value.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/external/forward_auth.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static enum authorization_protocol protocol_read(struct reader *r, struct place p)
{
	if (str_eq(json_str(p.at), "forward"))
		return AUTHORIZATION_FORWARD;
	if (p.at && !str_eq(json_str(p.at), "opa"))
		value_refuse(r, p, "opa or forward");
	return AUTHORIZATION_OPA;
}

static void url_read(struct reader *r, struct place p, struct contract_authorization *service)
{
	struct err err;

	service->url = json_str(p.at);
	if (!service->url)
		value_refuse(r, p, "a URL such as http://opa:8181/v1/data/orders");
	else if (!authorization_url_parse(r->a, service, &err))
		reader_refuse(r, "InvalidSetting", p, "%s", err.msg);
}

/* Returns why a list must not have this header, or NULL. */
typedef const char *header_error_fn(const struct setting *s, const char *name);

static const char *request_header_error(const struct setting *s, const char *name)
{
	const enum authorization_protocol protocol = s->m->contract.authorization->protocol;

	/* A merged list may have been written for OPA. That must not block a policy, so the gateway
	 * skips such a header instead. */
	if (protocol == AUTHORIZATION_FORWARD && !s->r->is_after_policies &&
		forward_auth_header_is_reserved(name))
		return "is reserved for the gateway, which describes the call itself; remove it";
	return authorization_header_error(name, protocol);
}

static const char *response_header_error(const struct setting *s UNUSED, const char *name)
{
	return authorization_response_header_error(name);
}

static bool headers_contain(const struct contract_words *headers, const char *name)
{
	for (size_t i = 0; i < headers->n; i++)
		if (header_names_match(span_of(headers->at[i]), span_of(name)))
			return true;
	return false;
}

static void headers_read(
	const struct setting *s, struct place p, header_error_fn *error, struct contract_words *ret)
{
	struct reader *r = s->r;
	size_t i = 0;

	if ((json_is_array(p.at) && json_len(p.at) == 0) ||
		!value_is_list(r, p, AUTHORIZATION_MAX_HEADERS, "[X-Tenant]"))
		return;
	ret->at = arena_alloc(r->a, json_len(p.at) * sizeof(*ret->at));
	json_foreach (v, p.at) {
		const struct place at = place_element(r, p, i++, v);
		const char *name = json_str(v);

		if (!name)
			value_refuse(r, at, "a header name");
		else if (error(s, name))
			reader_refuse(
				r, "InvalidSetting", at, "\"%.60s\" %s", name, error(s, name));
		else if (!service_is_forward(s->m->contract.authorization) ||
			 !headers_contain(ret, name))
			ret->at[ret->n++] = str_lower(r->a, name);
	}
}

static void sign_in_url_read(const struct setting *s, struct contract_authorization *service)
{
	const struct place sign_in = place_get(s->r, s->p, "signInUrl");
	struct err err;

	if (service->protocol != AUTHORIZATION_FORWARD && sign_in.at)
		reader_refuse(s->r, "InvalidSetting", sign_in,
			"applies only to forward authentication; set protocol: forward, or remove it");
	service->sign_in_url = json_str(sign_in.at);
	if (sign_in.at && !service->sign_in_url)
		value_refuse(s->r, sign_in, "a URL such as https://login.example/oauth2/start");
	else if (sign_in.at &&
		 !authorization_sign_in_url_check(s->r->a, service->sign_in_url, &err))
		reader_refuse(s->r, "InvalidSetting", sign_in, "%s", err.msg);
}

void authorization_read_setting(const struct setting *s)
{
	static const char *const known[] = { "url", "timeoutMs", "headers", "protocol",
		"responseHeaders", "signInUrl", NULL };
	const struct place timeout = place_get(s->r, s->p, "timeoutMs");
	struct contract_authorization *service = arena_alloc(s->r->a, sizeof(*service));

	if (!value_is_object(s->r, s->p, known))
		return;
	s->m->contract.authorization = service;
	service->protocol = protocol_read(s->r, place_get(s->r, s->p, "protocol"));
	url_read(s->r, place_get(s->r, s->p, "url"), service);
	service->timeout_ms = timeout.at ? value_integer(s->r, timeout, 1, AUTHORIZATION_MAX_MS)
					 : AUTHORIZATION_DEFAULT_MS;
	headers_read(s, place_get(s->r, s->p, "headers"), request_header_error, &service->headers);
	headers_read(s, place_get(s->r, s->p, "responseHeaders"), response_header_error,
		&service->response_headers);
	sign_in_url_read(s, service);
}

static void cookies_check(struct model *m, const struct contract_authorization *service)
{
	const struct header_rules *rules = m->contract.traffic.request_headers;
	const char *remedy;

	if (!service->sign_in_url)
		return;
	if (!headers_contain(&service->headers, "cookie"))
		remedy = "add Cookie to authorization.headers";
	else if (rules && headers_contain(&rules->remove, "cookie"))
		remedy = "take Cookie out of headers.request.remove";
	else
		return;
	reader_warn(&m->reader, "SignInLoops",
		(struct place){ .path = "authorization.signInUrl", .is_field = true },
		"the service gets no cookies, so callers who have signed in are redirected again; %s",
		remedy);
}

void authorization_check_sign_in(struct model *m)
{
	for (size_t i = 0; api_service(&m->contract, i); i++)
		cookies_check(m, api_service(&m->contract, i));
}

void authorization_check_jwt(struct model *m, const char *jwt_header)
{
	const struct contract_authorization *service;

	for (size_t i = 0; (service = api_service(&m->contract, i)); i++)
		if (headers_contain(&service->response_headers, jwt_header))
			reader_refuse(&m->reader, "InvalidSetting",
				place_get(&m->reader,
					setting_place(m, NULL, "x-apim-authorization"),
					"responseHeaders"),
				"\"%.60s\" is reserved for the gateway's backend JWT; remove this entry",
				jwt_header);
}

const struct json *authorization_remainder(struct arena *a, const struct setting_pair *pair)
{
	struct json *rest = json_dup(a, pair->weak);

	json_remove(rest, "protocol");
	json_remove(rest, "responseHeaders");
	json_remove(rest, "signInUrl");
	/* The headers for forward authentication are credentials, which OPA must not get. */
	if (str_eq(json_get_str(pair->weak, "protocol"), "forward") &&
		!str_eq(json_get_str(pair->strong, "protocol"), "forward"))
		json_remove(rest, "headers");
	return rest;
}
