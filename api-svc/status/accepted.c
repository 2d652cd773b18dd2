#include "api-svc/status/accepted.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/str.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static struct check fields_and_documents_check(const struct inputs *in)
{
	const struct check fields = accepted_check(in->arena, &in->findings);
	const struct problem invalid = inputs_problems(in, PROBLEM_INVALID);

	if (fields.state != CHECK_OK)
		return fields;
	if (invalid.reason)
		return check_failed(in->arena, COND_ACCEPTED, invalid.reason, PATIENCE_NONE, "%s",
			invalid.message);
	if (in->is_shared_gateway)
		return fields;
	if (!in->scanned)
		return check_progressing(in->arena, COND_ACCEPTED, REASON_BLOCKED,
			"waiting for OpenAPI documents; see condition " COND_RESOLVED_REFS);
	if (!str_eq(fields.reason, REASON_VALID))
		return fields;
	return check_ok(in->arena, COND_ACCEPTED, REASON_VALID, "fields and documents are valid");
}

static struct check refs_check(const struct inputs *in)
{
	struct problem refs = inputs_problems(in, PROBLEM_UNRESOLVED);

	if (!refs.reason)
		refs = inputs_problems(in, PROBLEM_TOLERATED);
	if (refs.reason)
		return unresolved_check(in->world, refs.reason, refs.message);
	return check_ok(
		in->arena, COND_RESOLVED_REFS, REASON_RESOLVED, "all referenced objects exist");
}

void inputs_add_checks(struct plan *p, const struct inputs *in)
{
	plan_check(p, fields_and_documents_check(in));
	plan_check(p, unused_fields_check(p->arena, &in->findings));
	plan_check(p, refs_check(in));
}
