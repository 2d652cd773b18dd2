#include "compiler/compile/forward_token.h"

#include "compiler/compile/requirement.h"
#include "compiler/setting/setting.h"
#include "gateway/core/contract/login.h"
#include "lib/api/apipolicy.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns whether the Security's tokens must not be forwarded to the backend. Tokens of a shared
 * Security may be valid at other APIs, so only an APIPolicy can allow forwarding them. */
static bool tokens_are_withheld(const struct model *m, const struct toolkit_security *s)
{
	if (m->forwards_shared_tokens)
		return false;
	return api_policy_object(s->name) ||
	       (str_eq(s->name, DEFAULT_SECURITY) && !s->is_own_default);
}

/* Returns whether the operation accepts credentials of the Security s. */
static bool operation_accepts(struct arena *a, const struct toolkit_inputs *in,
	const struct model_operation *op, const struct toolkit_security *s)
{
	const bool is_default = str_eq(s->name, in->settings.default_security);

	if (!op->security || op->security->names.n == 0)
		return is_default;
	vec_foreach (const struct model_name *, n, &op->security->names) {
		const struct toolkit_security *named = security_of_name(a, in, n);

		if (named ? named == s : is_default && scheme_may_use_default(n))
			return true;
	}
	return false;
}

static void operation_check(
	const struct toolkit_inputs *in, struct model *m, const struct model_operation *op)
{
	static const char name[] = "x-apim-forward-token";

	for (size_t i = 0; i < in->n_securities; i++) {
		const struct toolkit_security *s = &in->securities[i];

		if (!security_is_key(s) && tokens_are_withheld(m, s) &&
			operation_accepts(m->reader.a, in, op, s))
			reader_warn(&m->reader, "TokenNotForwarded",
				setting_nearest_place(m, op, name),
				"does not apply to the shared Security \"%.253s\", whose tokens may be valid at other APIs; "
				"use a Security of your own, or ask an administrator to set forwardToken in an APIPolicy",
				s->name);
	}
}

void forward_token_check(const struct toolkit_inputs *in, struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.traffic->forwards_token && model_checks_credentials(op))
				operation_check(in, m, op);
}

bool forward_token_is_used(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.traffic->forwards_token)
				return true;
	return m->contract.traffic.forwards_token;
}

static void security_forward(
	const struct model *m, const struct toolkit_security *s, struct contract_api *api)
{
	if (!tokens_are_withheld(m, s) && !api_forwards_tokens_of(api, s->name))
		api->forwarded.at[api->forwarded.n++] = s->name;
}

void forward_token_put(const struct toolkit_inputs *in, struct model *m, const struct contract *c,
	struct contract_api *api)
{
	if (!forward_token_is_used(m))
		return;
	forward_token_check(in, m);
	api->forwarded.at = arena_alloc(m->reader.a, (in->n_securities + 1) * sizeof(char *));
	for (size_t i = 0; i < c->n_issuers; i++)
		security_forward(m, security_find(in, c->issuers[i].security), api);
	for (size_t i = 0; i < c->n_schemes; i++)
		if (c->schemes[i].type == SCHEME_OAUTH)
			security_forward(m, security_find(in, c->schemes[i].security), api);
}

void forward_token_check_logins(struct reader *whole, const struct contract *c)
{
	for (size_t i = 0; i < c->n_endpoints; i++)
		if (c->endpoints[i].username && endpoint_needs_token(c, i))
			reader_refuse(whole, "InvalidSetting",
				(struct place){ .path = "forwardToken" },
				"needs the header Authorization, which the login of endpoint %.100s sets too; remove one of them",
				c->endpoints[i].name);
}
