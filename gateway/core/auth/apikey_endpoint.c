/* /apikey: a user's password for an API key. */
#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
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
	enum refusal_id why;

	if (value.n == 0)
		return decision_refuse(d, REFUSAL_NO_CREDENTIALS);
	if (n > 1 || !credentials_by(value, "basic", &sent))
		return decision_refuse(d, REFUSAL_BASIC_EXPECTED);
	if (!decision_may_log_in(d))
		return false;
	d->verdict->subject = basic_user_name(d->a, sent);
	why = api_key_user_check(
		d->a, d->core->contract, d->core->credentials, sent, ret, ret_scheme);
	if ((!why || why == REFUSAL_WRONG_PASSWORD) && *ret_scheme != SIZE_MAX &&
		!decision_may_use_scheme(d, *ret_scheme))
		return false;
	return !why || decision_refuse(d, why);
}

static void key_issue(struct decision *d, const struct user *u, size_t scheme)
{
	const struct core_request *r = d->request;
	struct verdict *v = d->verdict;

	if (!r->body) {
		(void)verdict_await(r,
			&(struct wait){ .kind = WAIT_BODY, .body.max_bytes = BODY_MAX_BYTES }, v);
		return;
	}
	fault_text(200, "", v);
	if (r->body->n > API_KEY_MAX_REQUEST ||
		!api_key_issue(d->a, &d->core->credentials->sets[scheme], d->core->contract,
			u->name, *r->body, r->now_s, &v->body))
		fault_set(d->a, REFUSAL_KEY_REQUEST, v);
}

/* Over TLS only, since a password and a key are exchanged; by plain http there is no such path. */
bool issue_handle(struct decision *d)
{
	const struct core_request *r = d->request;
	const struct user *u = NULL;
	size_t scheme = SIZE_MAX;

	if (!r->is_tls || r->is_for_key_manager || !span_is(d->target.path, "/apikey") ||
		d->core->is_member || !issues_keys(d->core->contract))
		return false;
	if (r->method != METHOD_GET && r->method != METHOD_POST) {
		fault_set(d->a, REFUSAL_NO_METHOD, d->verdict);
		d->verdict->allow = span_of("GET, POST");
	} else if (user_is_known(d, &u, &scheme) && u) {
		key_issue(d, u, scheme);
	}
	return true;
}
