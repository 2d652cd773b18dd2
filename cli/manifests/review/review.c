#include "cli/manifests/review/review.h"

#include "api-svc/image/build.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/warnings.h"
#include "api-svc/reconcile.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/guards.h"
#include "cli/manifests/review/release.h"
#include "cli/manifests/review/unoffered.h"
#include "cli/manifests/review/websockets.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static bool check_refuses_object(const struct check *c)
{
	return str_eq(c->type, COND_ACCEPTED) || str_eq(c->type, COND_RESOLVED_REFS) ||
	       str_eq(c->reason, REASON_COST_NOT_MEASURED); /* at its next edit */
}

/* The other conditions describe builds, pods and addresses, which a reconcile in memory cannot
 * predict. */
static bool check_is_warning(enum kind kind, const struct check *c)
{
	static const char *const types[] = { COND_POLICIES_RESOLVED, COND_CONFIGURATION_VALID,
		COND_DEFAULT_SECURITY, COND_KEY_COMPROMISED, COND_CERTIFICATES_VALID };
	const struct condition_rule *rule = condition_rule(kind, c->type, c->reason);

	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (str_eq(c->type, types[i]))
			return true;
	return rule && (rule->flags & SHOW_WARNING);
}

/* Reports the plan's failed checks, except for the one of type `skipped`, which may be NULL. */
static void checks_report(struct review *r, const struct plan *p, const char *skipped)
{
	vec_foreach (const struct check *, c, &p->checks) {
		if (c->state != CHECK_FAILED || str_eq(c->type, skipped) ||
			str_eq(c->reason, REASON_BLOCKED))
			continue;
		if (check_refuses_object(c))
			review_add(r, TOOLKIT_ERROR, c->reason, c->message);
		else if (check_is_warning(r->object.kind, c))
			review_add(r, TOOLKIT_WARNING, c->reason, c->message);
	}
}

static void service_result_report(void *arg, const struct plan *p)
{
	struct review *r = arg;

	r->object = p->world->root_ref;
	checks_report(r, p, NULL);
}

void review_installation(struct arena *a, struct cluster *c, struct toolkit_diagnostics *ret)
{
	struct review r = { .cluster = c, .arena = a, .diagnostics = ret };

	release_review_operator(&r);
	cluster_run_services(c, service_result_report, &r);
}

/* Lists the compiler's warnings one by one, because their condition has room for only a few. A
 * warning that would refuse an edit counts as an error, since the gateway refuses some calls. */
static void warnings_report(struct review *r, const struct inputs *in, const struct build *build)
{
	const struct toolkit_diagnostics all = warnings_collect(in, &build->diagnostics);
	const struct vec shown = diagnostics_select(in->arena, &all, TOOLKIT_WARNING);

	vec_foreach (const struct toolkit_diagnostic *, d, &shown)
		review_add(r, d->refuses_edits ? TOOLKIT_ERROR : TOOLKIT_WARNING, d->code,
			diagnostics_text(in->arena, d));
	if (all.warnings > TOOLKIT_MAX_DIAGNOSTICS)
		review_add(r, TOOLKIT_WARNING, "NotChecked",
			"has more warnings than can be listed; resolve these, and check again");
}

void review_gateway(
	struct arena *a, const struct cluster *c, struct ref root, struct toolkit_diagnostics *ret)
{
	struct review r = { .cluster = c, .object = root, .arena = a, .diagnostics = ret };
	struct plan *p = cluster_plan_begin(c, root, api_needs);
	struct build build;
	struct inputs in;

	if (!p->world->root || meta_deleting(p->world->root))
		return;
	api_reconcile_existing(p, &in, &build);
	checks_report(&r, p, COND_DOCUMENT_WARNINGS);
	if (build.is_compiled)
		warnings_report(&r, &in, &build);
	if (build.contract && root.kind == KIND_API) {
		guards_review(&r, &in, build.contract);
		websockets_review(&r, build.contract);
	}
	release_review_gateway(&r, &in);
	unoffered_review(&r, &in);
}
