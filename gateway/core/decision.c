#include "gateway/core/decision.h"

#include <openssl/evp.h>
#include <strings.h>

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/cors.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"

bool decision_refuse(struct decision *d, enum refusal_id refusal)
{
	fault_set(d->a, refusal, d->verdict);
	return false;
}

bool decision_refuse_audience(
	struct decision *d, const struct token *t, const struct contract_words *expected)
{
	d->verdict->detail = claim_mismatch_text(d->a, "aud", t->audience, expected);
	return decision_refuse(d, REFUSAL_AUDIENCE);
}

bool decision_refuse_closed(struct decision *d, const char *security, const char *closure)
{
	d->verdict->detail = arena_printf(d->a, "Security %s %s", security, closure);
	return decision_refuse(d, REFUSAL_SECURITY_CLOSED);
}

bool decision_may_use_scheme(struct decision *d, size_t scheme)
{
	const struct contract *c = d->core->contract;
	const char *closure = credentials_closure(d->core->credentials, c, scheme);

	return !closure || decision_refuse_closed(d, c->schemes[scheme].security, closure);
}

bool decision_passes_ranges(const struct decision *d, const struct source_ranges *ranges)
{
	const struct core_request *r = d->request;

	if (!ranges)
		return true;
	if (!source_ranges_admit(ranges, r->client))
		return false;
	if (r->peer.n == 0 || source_ranges_admit(ranges, r->peer))
		return true;
	d->verdict->detail = arena_printf(d->a,
		"the connection comes from %.*s; if that is your proxy, set trustedProxies in ConfigMap controller-config",
		(int)r->peer.n, r->peer.at);
	return false;
}

void decision_forget_refusal(struct decision *d)
{
	struct verdict *v = d->verdict;

	d->token = NULL;
	d->issuer = NULL;
	d->key_security = NULL;
	d->is_opaque = false;
	*v = (struct verdict){ .api = v->api,
		.path = v->path,
		.operation = v->operation,
		.has_method_override = v->has_method_override,
		.cors = v->cors,
		.routed_path = v->routed_path };
}

bool decision_accepts(const struct decision *d, enum scheme_type type, size_t *ret)
{
	const struct contract_requirement *r = d->required;

	for (size_t i = 0; i < r->n_schemes; i++)
		if (d->core->contract->schemes[r->schemes[i]].type == type) {
			*ret = r->schemes[i];
			return true;
		}
	return false;
}

bool credentials_by(struct span header, const char *word, struct span *ret)
{
	if (!span_is_nocase(span_before(header, ' '), word))
		return false;
	*ret = span_trim(span_from(header, strlen(word)));
	return true;
}

struct cache_key question_key(const struct core_question *q)
{
	const size_t about[] = { q->scheme, q->operation ? q->operation->number : SIZE_MAX };
	const struct span parts[] = { { (const char *)about, sizeof(about) }, q->token };

	return cache_key_of(parts, ARRAY_LEN(parts));
}

bool decision_may_log_in(struct decision *d)
{
	return verdict_await(d->request, &(struct wait){ .kind = WAIT_LOGIN_BUDGET }, d->verdict);
}

bool decision_has_method(struct decision *d, enum method method, const char *allow)
{
	struct verdict *v = d->verdict;
	const struct contract_cors *cors = operation_cors(v->api, NULL);

	if (d->request->method == method)
		return true;
	v->allow = span_of(allow);
	if (d->request->method != METHOD_OPTIONS)
		return decision_refuse(d, REFUSAL_NO_METHOD);
	fault_text(200, "", v);
	if (cors)
		cors_preflight(d->a, cors, method, d->request, v);
	return false;
}

size_t decision_header(const struct decision *d, const char *name, struct span *ret)
{
	size_t n = 0;

	*ret = span_of("");
	return d->request->header && d->request->header(d->request->arg, name, ret, &n) ? n : 0;
}
