#include "compiler/policy/closure.h"

#include "compiler/policy/apply.h"
#include "compiler/policy/attached.h"
#include "compiler/policy/displaced.h"
#include "compiler/setting/authorization.h"
#include "compiler/setting/sign_in.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the policy that puts OPA in the place of forward authentication, or NULL. */
static const struct model_policy *displacing_policy(
	struct model *m, const struct model_policy *trial)
{
	const struct model_policy *p = policy_find_override(m, trial, "authorization");

	if (!p)
		return NULL;
	const struct merged authorization = policy_merge_authorization(m, trial);

	return authentication_is_displaced(authorization.value, &authorization.origins) ? p : NULL;
}

/* Returns the policy that enforces a forward service, or NULL. */
static const struct model_policy *sign_in_policy(
	const struct model *m, const struct model_policy *trial)
{
	const struct model_policy *p = policy_find_override(m, trial, "authorization");

	return p && authorization_is_forward(json_get(p->overrides, "authorization")) ? p : NULL;
}

/* Returns the policy whose openOperations lack the operation, or NULL. Only the strongest policy
 * with that field counts. */
static const struct model_policy *limiting_policy(
	struct model *m, const struct model_policy *trial, const struct model_operation *op)
{
	struct arena *a = m->reader.a;
	const char *shape = arena_printf(
		a, "%s %s", operation_method(op), contract_template_shape(a, op->template));
	const struct model_policy *p;

	for (size_t i = m->policies.n; (p = policy_next(m, trial, &i));) {
		vec_foreach (const char *, open, &p->open)
			if (str_eq(open, shape))
				return NULL;
		if (p->limits_open)
			break;
	}
	return p;
}

/* Why an operation needs the gateway's credentials, although the API does not require them. */
struct closure {
	const struct model_policy *policy; /* NULL if it needs none */
	const char *field;
	const char *effect; /* continues "FIELD of APIPolicy NAME …" */
};

/* A team could name a service that admits everybody, so its own does not satisfy openOperations.
 * Without any service, the operation refuses all calls anyway. */
static struct closure sign_in_closure(
	struct model *m, const struct model_policy *trial, const struct model_operation *op)
{
	const struct model_policy *p = policy_find_override(m, trial, "security");

	if (p && !str_eq(p->pinned_default, "security"))
		return (struct closure){ p, "overrides.security",
			"applies in addition to a sign-in" };
	if (sign_in_policy(m, trial) || !authorization_is_forward(policy_own_service(m)))
		return (struct closure){ 0 };
	return (struct closure){ limiting_policy(m, trial, op), "openOperations",
		"does not list it, and its sign-in service is not a policy's" };
}

static struct closure closure_find(
	struct model *m, const struct model_policy *trial, const struct model_operation *op)
{
	if (op->contract.sign_in == SIGN_IN_REQUIRED)
		return sign_in_closure(m, trial, op);
	const struct model_policy *p = displacing_policy(m, trial);

	if (p)
		return (struct closure){ p, "overrides.authorization",
			"replaces forward authentication with OPA" };
	return (struct closure){ limiting_policy(m, trial, op), "openOperations",
		"does not list it" };
}

const char *policy_closer(struct model *m, const struct model_operation *op)
{
	const struct closure c = closure_find(m, NULL, op);

	return c.policy ? arena_printf(m->reader.a, "APIPolicy %s, %s", c.policy->name, c.field)
			: NULL;
}

bool policy_closes(struct model *m, const struct model_operation *op)
{
	if (m->policies.n == 0)
		return false;
	const struct closure closure = closure_find(m, NULL, op);
	const bool is_closed = closure.policy != NULL;

	/* Nobody has asked for this method at this route, so there is no change to report. */
	if (operation_is_unlisted(op))
		return is_closed;
	const bool signs_in = op->contract.sign_in == SIGN_IN_REQUIRED;
	const char *unclosed = signs_in ? "needs only a sign-in" : "open";
	const struct place source =
		setting_place(m, op, signs_in ? EXTENSION_SIGN_IN : "x-wso2-disable-security");

	/* Record a change for the policy that closes the route, and for each report-only policy
	 * that would reverse the outcome. */
	vec_foreach (const struct model_policy *, p, &m->policies) {
		const bool would_reverse =
			p->is_report && (closure_find(m, p, op).policy != NULL) != is_closed;
		const bool would_open = would_reverse && is_closed;

		if (p == closure.policy || would_reverse)
			policy_add_change(m, p,
				arena_printf(m->reader.a, "%s: %s", policy_route_text(m, op),
					would_open ? unclosed : "needs credentials"));
	}
	if (is_closed)
		reader_warn(&m->reader, "OverriddenByPolicy", source.at ? source : op->place,
			"%s needs credentials, because %s of APIPolicy \"%.253s\" %s; secure the operation, or ask an administrator",
			policy_route_text(m, op), closure.field, closure.policy->name,
			closure.effect);
	return is_closed;
}

void policy_restrict_skip(struct model *m, struct model_operation *op)
{
	const struct model_policy *enforcing = sign_in_policy(m, NULL);
	const char *text = arena_printf(
		m->reader.a, "%s: the policy's sign-in service is asked", policy_route_text(m, op));

	vec_foreach (const struct model_policy *, p, &m->policies)
		if (sign_in_policy(m, p) == p)
			policy_add_change(m, p, text);
	if (!enforcing)
		return;
	reader_warn(&m->reader, "OverriddenByPolicy", setting_place(m, op, EXTENSION_SIGN_IN),
		IS_OVERRIDDEN, enforcing->name, text);
	if (!m->contract.second_authorization)
		op->contract.sign_in = SIGN_IN_UNSET;
}
