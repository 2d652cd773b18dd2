#include "lib/plan/accept.h"

#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

const char *finding_reason(enum finding_kind kind)
{
	switch (kind) {
	case FINDING_INVALID_FIELD:
		return REASON_INVALID_FIELD;
	case FINDING_UNKNOWN_TYPE:
		return REASON_UNKNOWN_TYPE;
	case FINDING_UNKNOWN_MODE:
		return REASON_UNKNOWN_MODE;
	case FINDING_INVALID_ENV:
		return REASON_INVALID_ENV;
	case FINDING_UNSUPPORTED:
		return REASON_NOT_SUPPORTED;
	case FINDING_UNUSED:
	case FINDING_ADJUSTED:
		return REASON_FIELDS_IGNORED;
	}
	return REASON_INVALID_FIELD;
}

struct check unused_fields_check(struct arena *a, const struct findings *f)
{
	const char *unused = findings_text(f, FINDING_UNUSED);
	const char *adjusted = findings_text(f, FINDING_ADJUSTED);

	if (!*unused && !*adjusted)
		return CHECK_NONE;
	return check_failed(a, COND_UNUSED_FIELDS, REASON_FIELDS_IGNORED, PATIENCE_NONE, "%s%s%s",
		unused, *unused && *adjusted ? "; " : "", adjusted);
}

struct check accepted_check(struct arena *a, const struct findings *f)
{
	const struct finding *fatal = findings_fatal(f);
	const struct check unused = unused_fields_check(a, f);

	if (fatal)
		return check_failed(a, COND_ACCEPTED, finding_reason(fatal->kind), PATIENCE_NONE,
			"%s", findings_fatal_text(f));
	if (unused.type)
		return check_ok(a, COND_ACCEPTED, REASON_FIELDS_IGNORED,
			"valid, but some fields are ignored or adjusted: %s", unused.message);
	return check_ok(a, COND_ACCEPTED, REASON_VALID, "%s", "");
}

/* By convention, these two endings name an object that is missing or not valid yet. A
 * ReferenceGrant may be late, too. */
static bool reference_may_be_late(const struct world *w, const char *reason)
{
	if (str_ends(reason, "NotFound") || str_ends(reason, "NotReady"))
		return true;
	vec_foreach (const struct object *, o, &w->objects)
		if (o->ref.kind == KIND_REFERENCE_GRANT)
			return str_eq(reason, REASON_REF_NOT_PERMITTED);
	return false;
}

struct check unresolved_check(const struct world *w, const char *reason, const char *message)
{
	return check_failed(w->arena, COND_RESOLVED_REFS, reason,
		reference_may_be_late(w, reason) ? PATIENCE_LATE : PATIENCE_NONE, "%s", message);
}

static bool warning_is_due(const struct plan *p)
{
	const struct world *w = p->world;
	const struct json *status = json_get(w->root, "status");

	if (json_get_int(status, "observedGeneration", 0) != meta_generation(w->root))
		return true;
	vec_foreach (const struct ref *, r, &w->moved)
		if (r->kind == KIND_CONFIG_MAP && str_eq(r->ns, w->system_ns))
			return true;
	return false;
}

void plan_warn_configuration(struct plan *p, const struct findings *f)
{
	const char *wrong = findings_fatal_text(f);
	const char *adjusted = findings_text(f, FINDING_ADJUSTED);

	if ((*wrong || *adjusted) && warning_is_due(p))
		plan_event(p, "Warning", REASON_INVALID_CONFIGURATION, "%s%s%s", wrong,
			*wrong && *adjusted ? "; " : "", adjusted);
}
