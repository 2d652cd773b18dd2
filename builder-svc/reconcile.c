#include "builder-svc/reconcile.h"

#include <string.h>

#include "builder-svc/build/action.h"
#include "builder-svc/build/auth.h"
#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/build/state.h"
#include "builder-svc/direct/direct.h"
#include "builder-svc/kaniko/kaniko.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/plan/failure.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	TRACEPARENT_LENGTH = 55,
};

/* A Job that was queued before a switch of builders is still resumed. */
static const struct builder *builder_choose(const struct build *b)
{
	const bool job_is_queued = b->record.has_result && b->record.result.state == BUILD_QUEUED;

	return b->config.conf.builder == BUILDER_DIRECT && !job_is_queued ? &direct_builder
									  : &kaniko_builder;
}

void build_load(struct arena *a, const struct world *w, struct build *ret)
{
	build_read(a, w, ret);
	auth_read(ret);
	ret->builder = builder_choose(ret);
	if (ret->config.is_read)
		ret->builder->read(ret);
}

void build_needs(const struct world *w, struct needs *n)
{
	struct build b;

	build_load(n->arena, w, &b);
	build_inputs_need(&b, n);
	if (!b.config.is_read)
		return;
	b.builder->needs(&b, n);
	auth_pull_need(&b, n);
	if (state_needs_auth(&b))
		auth_push_need(&b, n);
	action_clean_up_need(&b, n);
}

/* The message that resumes a queued build comes from another API's build, with another trace. */
static void trace_continue(const struct build *b, struct plan *p)
{
	const char *trace = meta_annotation(b->config_map, ANNOTATION_TRACE);

	if (trace && strlen(trace) == TRACEPARENT_LENGTH &&
		strspn(trace, "0123456789abcdef-") == TRACEPARENT_LENGTH)
		p->traceparent = trace;
}

bool build_reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	const struct transition *t;
	struct build b;

	build_load(p->arena, w, &b);
	p->keep_status = true;
	plan_inherit_labels(p, b.config.conf.inherited_labels);
	trace_continue(&b, p);
	t = transition_find(state_of(&b), b.lookup.outcome);
	if (t->action)
		t->action(&b, p);
	b.builder->finish(&b, p);
	return true;
}

void build_show_refusal(const struct world *w, const struct err *refusal, struct plan *p)
{
	struct build b;

	build_load(p->arena, w, &b);
	p->keep_status = true;
	if (!b.record.has_request)
		return;
	/* The refused plan may have written a result, so only the uid is a precondition. */
	b.version = NULL;
	if (!b.builder->explain_refusal(&b, refusal->msg, p))
		result_waiting(&b, p, REASON_BUILD_PENDING,
			arena_printf(p->arena, "the build is refused: %s",
				failure_of_refusal(p->arena, refusal->msg, KIND_JOB)));
}
