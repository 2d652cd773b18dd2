/* /apikey: a user's password for an API key. */
#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"

static bool issues_keys(const struct contract *c)
{
	for (size_t i = 0; i < c->n_schemes; i++)
		if (c->schemes[i].type == SCHEME_API_KEY)
			return true;
	return false;
}

static bool user_is_known(struct decision *d, const struct user **ret, size_t *ret_scheme)
{
	struct span value, sent;
	const size_t n = decision_header(d, "authorization", &value);
	const char *why;
	int code;

	if (value.n == 0)
		return decision_refuse(d, 900902, "no credentials");
	if (n > 1 || !credentials_by(value, "basic", &sent))
		return decision_refuse(d, 900917, "expected basic credentials");
	if (!decision_may_log_in(d))
		return false;
	d->verdict->subject = basic_user_name(d->a, sent);
	code = api_key_user_check(
		d->a, d->core->contract, d->core->credentials, sent, ret, ret_scheme, &why);
	return code == 0 || decision_refuse(d, code, why);
}

static void key_issue(struct decision *d, const struct user *u, size_t scheme)
{
	const struct core_request *r = d->request;
	struct verdict *v = d->verdict;

	v->kind = VERDICT_READ;
	v->most_body = SCHEMA_MAX_BODY;
	if (!r->body)
		return;
	fault_text(200, "", NULL, v);
	if (r->body->n > API_KEY_MAX_REQUEST ||
		!api_key_issue(d->a, &d->core->credentials->sets[scheme], d->core->contract,
			u->name, *r->body, r->now_s, &v->body))
		fault_describe(d->a, 400,
			"The body is neither empty nor {\"validityTime\": seconds}",
			"request for a key", v);
}

/* Over TLS only, since a password and a key are exchanged; by plain http there is no such path. */
bool issue_handle(struct decision *d)
{
	const struct core_request *r = d->request;
	const struct user *u = NULL;
	size_t scheme = 0;

	if (!r->is_tls || r->is_for_key_manager || !span_is(d->target.path, "/apikey") ||
		!issues_keys(d->core->contract))
		return false;
	if (r->method != METHOD_GET && r->method != METHOD_POST) {
		fault_answer(d->a, 405, "no such method", d->verdict);
		d->verdict->allow = span_of("GET, POST");
	} else if (user_is_known(d, &u, &scheme) && u) {
		key_issue(d, u, scheme);
	}
	return true;
}
