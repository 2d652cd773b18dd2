/* Asks an external service, such as Open Policy Agent, whether a request is allowed. This file
 * builds the JSON query and interprets the response; the nginx module does the I/O. */
#include "gateway/core/auth/authorization.h"

#include "gateway/core/contract/field.h"
#include "gateway/core/decision.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- in the contract ---- */

const char *authorization_header_error(const char *name)
{
	const struct span s = span_of(name);

	if (s.n > HEADER_RULES_MAX_NAME || !header_name_is_valid(s))
		return "is not a header name; use up to 128 letters, digits and hyphens";
	if (header_names_match(s, span_of("authorization")) ||
		header_names_match(s, span_of("proxy-authorization")))
		return "carries the caller's credentials, which the service never gets; use input.claims";
	if (header_is_denied(s, HEADER_BY_CLIENT))
		return "is reserved for the gateway, and a caller can forge it; remove it, or use input.client";
	return NULL;
}

bool authorization_finish(struct loader *l, void *object)
{
	struct contract_authorization *service = object;

	for (size_t i = 0; i < service->headers.n; i++)
		if (authorization_header_error(service->headers.at[i]))
			return field_bad(l, "headers", "no credentials and no reserved headers");
	l->c->asks_for_authorization = true;
	return contract_target_parse(l->a, service->url, &service->target, l->err) ||
	       err_wrap(l->err, "url");
}

/* ---- the request ---- */

/* Returns the path for the service's input. Routing ignores a trailing slash, so the slash is
 * removed. Otherwise "/admin/" could bypass the service's rule for "/admin". */
static const char *path_text(struct arena *a, struct span path)
{
	struct str s;

	if (path.n > 1 && path.at[path.n - 1] == '/')
		path.n--;
	str_init(&s, a, 3 * path.n + 1);
	for (size_t i = 0; i < path.n; i++)
		if (path.at[i] == ROUTE_ENCODED_SLASH)
			str_add(&s, "%2F");
		else
			str_addc(&s, path.at[i]);
	return s.ptr;
}

/* The claims are inserted as text: lib/json would round an id of more than 53 bits. */
struct span authorization_request(struct arena *a, const struct authorization_input *in)
{
	const char *others = json_text(
		a, json_format(a, "{'method':%s,'path':%s,'operation':%s,'client':%s,'headers':%j}",
			   arena_dupn(a, in->method.at, in->method.n), path_text(a, in->path),
			   in->operation, arena_dupn(a, in->client.at, in->client.n), in->headers));

	/* others + 1 skips the opening brace, so that its members follow the claims. */
	return span_of(arena_printf(a, "{\"input\":{\"claims\":%.*s,%s}", (int)in->claims.n,
		in->claims.at, others + 1));
}

/* ---- the response ---- */

/* Returns why the service must not set this header, or NULL if it may. */
static const char *header_error(
	struct arena *a, const struct contract *c, const struct json *header)
{
	const char *name = json_key(header);
	const char *value = json_is_null(header) ? "" : json_str(header);

	if (!header_name_is_valid(span_of(name)) || strlen(name) > HEADER_RULES_MAX_NAME)
		return "result.headers has a key that is not a header name";
	if (header_rule_name_error(name, HEADER_SET_IN_REQUEST) ||
		header_names_match(span_of(name), span_of(c->jwt_header)))
		return arena_printf(a, "result.headers.%s is reserved for the gateway", name);
	if (!value || (*value && !header_value_is_exact(span_of(value))))
		return arena_printf(a,
			"result.headers.%s is not a string that a header can carry unchanged",
			name);
	return NULL;
}

static const char *headers_read(struct arena *a, const struct contract *c,
	const struct json *headers, struct authorization *ret)
{
	if (!headers || json_is_null(headers))
		return NULL;
	if (!json_is_object(headers) || json_len(headers) > AUTHORIZATION_MAX_HEADERS)
		return arena_printf(a, "result.headers is not an object of up to %d headers",
			AUTHORIZATION_MAX_HEADERS);
	ret->headers = arena_alloc(a, (json_len(headers) + 1) * sizeof(*ret->headers));
	json_foreach (header, headers) {
		const char *why = header_error(a, c, header);

		if (why)
			return why;
		ret->headers[ret->n_headers++] =
			(struct answer_header){ json_key(header), span_of(json_str(header)).at };
	}
	return NULL;
}

static struct authorization failure(const char *why)
{
	return (struct authorization){ .outcome = AUTHORIZATION_FAILED, .failure = why };
}

struct authorization authorization_read(
	struct arena *a, const struct contract *c, int status, struct span body)
{
	struct authorization allowed = { .outcome = AUTHORIZATION_ALLOWED };
	const struct json *response, *result, *allow;
	const char *why;
	struct err ignored;

	if (status != 200)
		return failure(arena_printf(a, "the response status is %d, expected 200", status));
	response = json_parse(a, body.at, body.n, &ignored);
	if (!json_is_object(response))
		return failure("the response is not a JSON object");
	result = json_get(response, "result");
	allow = json_is_object(result) ? json_get(result, "allow") : result;
	if (!allow)
		return failure(
			"the result is undefined; check the path of the URL, and give the rule allow a default");
	if (!json_is_bool(allow))
		return failure("neither result nor result.allow is true or false");
	if (!json_is_true(allow))
		return (struct authorization){ .outcome = AUTHORIZATION_DENIED };
	why = headers_read(a, c, json_get(result, "headers"), &allowed);
	return why ? failure(why) : allowed;
}

/* ---- the decision ---- */

/* Returns the caller's claims as JSON. They are copied, because the cache may evict the token while
 * the request waits. */
static struct span claims_of(const struct decision *d)
{
	const struct token *t = d->token;
	struct json *claims;

	/* A JWT has its payload, and an opaque token may have an introspection response. For other
	 * callers, only the subject and the scopes are known. */
	if (d->issuer)
		return token_payload_text(d->a, d->credentials);
	if (t && t->introspected.bytes > 0)
		return (struct span){ arena_dupn(d->a, t->introspected.at, t->introspected.bytes),
			t->introspected.bytes };
	claims = json_object(d->a);
	if (t && !str_empty(t->subject))
		json_set_str(d->a, claims, "sub", t->subject);
	if (t && !str_empty(t->scope))
		json_set_str(d->a, claims, "scope", t->scope);
	return span_of(json_text(d->a, claims));
}

/* Returns the service's result without the headers that the API's header rules forbid it to
 * change. */
static const struct authorization *without_locked_headers(
	struct arena *a, const struct header_rules *rules, const struct authorization *result)
{
	struct authorization *copy;

	if (!rules || !rules->locks_service)
		return result;
	copy = arena_alloc(a, sizeof(*copy));
	*copy = *result;
	copy->headers = arena_alloc(a, (result->n_headers + 1) * sizeof(*copy->headers));
	copy->n_headers = 0;
	for (size_t i = 0; i < result->n_headers; i++)
		if (!header_rules_lock(rules, result->headers[i].name))
			copy->headers[copy->n_headers++] = result->headers[i];
	return copy;
}

/* Returns false if the request is refused, or still has to wait for the service's response. */
bool service_allows_call(struct decision *d)
{
	struct wait w = { .kind = WAIT_AUTHORIZATION,
		.authorization = { .path = d->target.path, .claims = claims_of(d) } };

	if (!verdict_await(d->request, &w, d->verdict))
		return false;
	d->verdict->authorization = without_locked_headers(
		d->a, d->verdict->api->request_headers, w.authorization.result);
	if (w.authorization.result->outcome == AUTHORIZATION_ALLOWED)
		return true;
	return decision_refuse(d, w.authorization.result->outcome == AUTHORIZATION_DENIED
					  ? REFUSAL_AUTHORIZATION_DENIED
					  : REFUSAL_AUTHORIZATION_FAILED);
}
