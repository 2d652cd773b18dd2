#include "compiler/setting/sign_in.h"

#include "compiler/setting/value.h"
#include "gateway/core/auth/external/authorization.h"

enum sign_in sign_in_read(struct model *m, const struct model_operation *op)
{
	const struct place p = setting_place(m, op, EXTENSION_SIGN_IN);

	if (!p.at)
		return SIGN_IN_UNSET;
	return value_flag(&m->reader, p) ? SIGN_IN_REQUIRED : SIGN_IN_SKIPPED;
}

bool model_operation_is_open(const struct model_operation *op)
{
	return !op->secured && op->contract.sign_in != SIGN_IN_REQUIRED;
}

static void requirement_check(struct model *m, const struct model_operation *op)
{
	const struct place p = setting_place(m, op, EXTENSION_SIGN_IN);
	const bool has_scopes = (op->required_scopes ? op->required_scopes : op->scopes)->n > 0;

	if (has_scopes || op->contract.claims.n > 0)
		reader_refuse(&m->reader, "InvalidSecurity", p,
			"is true for %s %.200s, whose %s cannot be checked with a sign-in; "
			"in a later rule, keep them with signIn: false, or drop them with %s",
			operation_method(op), op->template, has_scopes ? "scopes" : "claims",
			has_scopes ? "scopes: []" : "claims: {}");
	/* This is no error, because an invalid API would keep the service of a deleted policy. */
	if (!api_uses_forward_auth(&m->contract))
		reader_warn(&m->reader, "NoSignInService", p,
			"is true, but the API has no service for forward authentication, so all calls of such operations are refused; "
			"set authorization with protocol: forward, in the API or in an APIPolicy");
}

void sign_in_check(struct model *m)
{
	bool relies_on_service = false;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.sign_in == SIGN_IN_REQUIRED)
				requirement_check(m, op);
			else if (!op->secured && api_uses_forward_auth(&m->contract))
				relies_on_service |= !setting_place(m, op, EXTENSION_SIGN_IN).at;
	if (relies_on_service)
		reader_note(&m->reader, (struct place){ .path = "authorization", .is_field = true },
			"open operations rely on forward authentication, and would admit everybody without the service; "
			"write signIn: true instead of open: true, or add signIn: false to make an operation public");
}
