#include "cli/apictl/cluster/wait.h"

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/freshness.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"

enum {
	/* A problem is printed after this many polls, because shorter ones occur in any rollout. */
	POLLS_BEFORE_PRINTING = 12,
	MAX_PROBLEM = 2048, /* bytes */
};

/* The result of one poll. */
struct outcome {
	const char *state; /* "ready", "deleted", "refused", or "timeout" while still waiting */
	const char *reason;
	const char *message;
	const char *problem;	    /* NULL while the rollout progresses normally */
	const struct json *api;	    /* NULL if the API is deleted */
	struct vec warnings;	    /* const struct json *: each has a reason and a message */
	bool is_warned;		    /* refused only for a warning: the change is live */
	bool is_breaking;	    /* refused only by --fail-on-breaking */
	struct freshness freshness; /* empty unless it was checked */
};

/* Returns the condition of this type if its field `member` has this value, and otherwise NULL. */
static const struct json *condition_if(
	const struct json *object, const char *type, const char *member, const char *value)
{
	const struct json *c = api_condition(object, type);

	return str_eq(json_get_str(c, member), value) ? c : NULL;
}

/* Collects an object's warnings. Objects in other namespaces are skipped, because the team cannot
 * correct them. */
static void outcome_add_warnings(struct arena *a, struct outcome *o, const struct json *object)
{
	const struct ref ref = ref_of(object);

	if (!str_eq(ref.ns, ref_of(o->api).ns))
		return;
	for (const struct condition_rule *r = condition_rules(ref.kind); r->type; r++) {
		struct check c = status_check(ref.kind, object, r);

		if (c.state != CHECK_FAILED || !(r->flags & SHOW_WARNING))
			continue;
		if (object != o->api)
			c.message = arena_printf(a, "%s: %s", ref_text(a, ref), c.message);
		vec_add(a, &o->warnings,
			json_format(a, "{'reason':%s,'message':%s}", c.reason, c.message));
	}
}

/* Returns a failed condition that only --strict waits for, or NULL. */
static const struct json *api_pending_condition(const struct json *api)
{
	for (const struct condition_rule *r = condition_rules(ref_of(api).kind); r->type; r++)
		if ((r->flags & SHOW_PENDING) &&
			status_check(ref_of(api).kind, api, r).state == CHECK_FAILED)
			return api_condition(api, r->type);
	return NULL;
}

/* Returns the condition that shows that the last change was refused, or NULL. Stalled with the
 * reason RolledBack is not a refusal if the goal is a rollback. */
static const struct json *api_refusal_condition(const struct json *api, enum wait_goal goal)
{
	const struct json *c = condition_if(api, COND_ACCEPTED, "status", "False");

	if (c)
		return c;
	if (goal == WAIT_ROLLBACK && condition_if(api, COND_STALLED, "reason", COND_ROLLED_BACK))
		return NULL;
	return condition_if(api, COND_STALLED, "status", "True");
}

/* Returns the condition that shows that only a former gateway is left to be removed, or NULL. */
static const struct json *api_moved_condition(const struct json *api)
{
	return condition_if(api, COND_RECONCILING, "reason", REASON_MOVING);
}

/* Returns the text to print while waiting, or NULL during an ordinary rollout. Reconciling has the
 * cause of the wait, whereas status.problem may be mere advice. */
static const char *api_delay_text(const struct json *api)
{
	const struct json *cause = condition_if(api, COND_RECONCILING, "status", "True");
	const char *problem = json_get_str(json_get(api, "status"), "problem");

	if (cause && problem)
		return json_get_str(cause, "message");
	return problem;
}

static void outcome_set(struct outcome *o, const char *state, const struct json *condition)
{
	o->state = state;
	o->reason = json_get_str(condition, "reason");
	o->message = json_get_str(condition, "message");
}

/* Refines the outcome with the status of an object that the API depends on. This is needed because
 * the API's own conditions neither explain why a Security is not ready, nor cover the rollout of a
 * TargetEndpoint. */
static void outcome_add_input(struct arena *a, struct outcome *o, const struct json *input)
{
	const struct ref ref = ref_of(input);
	const struct json *stalled = condition_if(input, COND_STALLED, "status", "True");
	const struct json *awaited = status_awaited(input);

	/* A Security matters only while the API waits for one. Any other input matters unless the
	 * change is already refused. */
	if (ref.kind == KIND_SECURITY && !str_eq(o->reason, REASON_SECURITY_NOT_READY))
		return;
	if (ref.kind != KIND_SECURITY && str_eq(o->state, "refused"))
		return;
	/* A pending Security only supplies a better message, while a pending TargetEndpoint
	 * prolongs the wait. */
	if (stalled)
		outcome_set(o, "refused", stalled);
	else if (awaited && ref.kind == KIND_SECURITY)
		outcome_set(o, o->state, awaited);
	else if (awaited && ref.kind == KIND_TARGET_ENDPOINT && str_eq(o->state, "ready"))
		outcome_set(o, "timeout", awaited);
	else
		return;
	o->message = arena_printf(a, "%s: %s", ref_text(a, ref), o->message);
	if (ref.kind == KIND_SECURITY)
		o->problem = o->message;
}

static char *denial_text(struct arena *a, const struct cli *cli, enum kind kind)
{
	return arena_printf(a,
		"you may not read %s in namespace \"%s\", so their edits are not awaited",
		kind_info(kind)->plural, cli->ns);
}

/* Warns of kinds that the user may not read. Secrets are exempt, because many pipelines
 * deliberately lack that permission. */
static void outcome_add_denials(struct cli *cli, struct outcome *o)
{
	for (enum kind kind = KIND_NONE; kind < KIND_COUNT; kind++)
		if (o->freshness.denied[kind] && kind != KIND_SECRET)
			vec_add(cli->arena, &o->warnings,
				json_format(cli->arena, "{'reason':'Forbidden','message':%s}",
					denial_text(cli->arena, cli, kind)));
}

/* Reads the API once, and derives the outcome from its conditions and from the objects that it
 * depends on. While the operator has not seen the last change of any one of them, the state is
 * "timeout". is_last is set for the final poll. */
static bool rollout_poll(struct cli *cli, const char *name, enum wait_goal goal, bool is_last,
	struct outcome *ret, struct err *err)
{
	const struct json *api = NULL;

	if (!publish_get_target(cli, publish_target(cli, name), &api, err))
		return false;
	ret->api = api;
	ret->problem = api_delay_text(api);
	if (api_refusal_condition(api, goal))
		outcome_set(ret, "refused", api_refusal_condition(api, goal));
	else if (status_awaited(api) && status_awaited(api) != api_moved_condition(api))
		outcome_set(ret, "timeout", status_awaited(api));
	else
		outcome_set(ret, "ready", api_condition(api, COND_READY));
	/* Skip reading the API's inputs during a build or rollout, since they cannot end the wait
	 * yet. */
	if (!is_last && str_eq(ret->state, "timeout") &&
		condition_if(api, COND_READY, "status", "Unknown"))
		return true;
	if (!freshness_check(cli, api, &ret->freshness, err))
		return false;
	outcome_add_warnings(cli->arena, ret, api);
	outcome_add_denials(cli, ret);
	if (json_get_int(json_get(api, "spec"), "replicas", 1) == 0)
		vec_add(cli->arena, &ret->warnings,
			json_format(cli->arena, "{'reason':%s,'message':%s}", REASON_SCALED_TO_ZERO,
				"spec.replicas is 0, so no gateway is started; set it to 1 or more"));
	vec_foreach (const struct json *, input, &ret->freshness.inputs) {
		outcome_add_input(cli->arena, ret, input);
		outcome_add_warnings(cli->arena, ret, input);
	}
	if (str_eq(ret->state, "ready") && ret->freshness.too_few_replicas)
		outcome_set(ret, "timeout",
			json_format(cli->arena, "{'reason':%s,'message':%s}",
				REASON_TOO_FEW_REPLICAS, ret->freshness.too_few_replicas));
	/* Warnings are reported only for a finished rollout. */
	if (!str_eq(ret->state, "ready"))
		ret->warnings.n = 0;
	/* With --strict, the last warning leaves the list and becomes the reason for a refusal. */
	ret->is_warned = goal == WAIT_STRICT && ret->warnings.n > 0;
	if (ret->is_warned)
		outcome_set(ret, "refused", ret->warnings.at[--ret->warnings.n]);
	if (goal == WAIT_STRICT && str_eq(ret->state, "ready") && api_pending_condition(api))
		outcome_set(ret, "timeout", api_pending_condition(api));
	/* An API without a Ready condition has never been reconciled. */
	if (!api_condition(api, COND_READY))
		ret->freshness.unseen = ref_of(api);
	if (ret->freshness.unseen.kind == KIND_NONE)
		return true;
	ret->state = "timeout";
	ret->reason = "NotReconciled";
	ret->message = arena_printf(cli->arena,
		"the operator has not seen the last change of %s; check that it runs",
		ref_text(cli->arena, ret->freshness.unseen));
	ret->problem = ret->message;
	return true;
}

/* Implements --fail-on-breaking: keeps waiting until the operator has fetched the backend's current
 * document, and sets "refused" if that document has breaking changes. The gateway's rollout is not
 * awaited then, because the new backend is already breaking its clients. */
static bool breaking_changes_poll(struct cli *cli, struct outcome *o, struct err *err)
{
	const struct json *fetched = api_condition(o->api, COND_DOCUMENT_FETCHED);
	const struct json *breaking = api_condition(o->api, COND_BREAKING_CHANGES);

	if (fetched && !str_eq(json_get_str(fetched, "status"), "True")) {
		if (str_eq(o->state, "ready"))
			outcome_set(o, "timeout", fetched);
		return true;
	}
	if (!breaking)
		return true;
	if (!freshness_check(cli, o->api, &o->freshness, err))
		return false;
	/* Trust the condition only if the operator has seen all changes. */
	o->is_breaking = o->freshness.unseen.kind == KIND_NONE;
	if (o->is_breaking)
		outcome_set(o, "refused", breaking);
	else if (str_eq(o->state, "ready"))
		outcome_set(o, "timeout", breaking);
	return true;
}

static bool deletion_poll(struct cli *cli, const char *name, struct outcome *ret, struct err *err)
{
	static const enum kind kinds[] = { KIND_SERVICE, KIND_DEPLOYMENT, KIND_API };

	*ret = (struct outcome){ .state = "deleted", .reason = "Deleted", .message = "" };
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		const struct json *live = NULL;

		if (!publish_get(cli, kinds[i], name, &live, err))
			return false;
		/* A Service or Deployment of this name counts only if it belongs to an API. */
		if (live && (kinds[i] == KIND_API || str_eq(meta_label(live, LABEL_OWNER_KIND),
							     kind_info(KIND_API)->token)))
			*ret = (struct outcome){ .state = "timeout",
				.reason = "Terminating",
				.message = arena_printf(cli->arena,
					"%s still exists; check its finalizers",
					ref_text(cli->arena, ref_of(live))) };
	}
	return true;
}

/* Prints the outcome, and copies it to cli->report, which lives in the arena `a`. */
static void outcome_print(struct cli *cli, struct arena *a, const struct outcome *o)
{
	static const char *const members[] = { "image", "revision", "endpoint", "urls" };

	if (o->freshness.denied[KIND_SECRET])
		(void)fprintf(stderr, "note: %s\n", denial_text(a, cli, KIND_SECRET));
	if (api_moved_condition(o->api))
		(void)fprintf(
			stderr, "note: %s\n", json_get_str(api_moved_condition(o->api), "message"));
	vec_foreach (const struct json *, warning, &o->warnings)
		(void)fprintf(stderr, "warning: %s\n", json_get_str(warning, "message"));
	if (str_eq(o->state, "ready"))
		cli_print(cli, "%s.wso2.com/%s is ready", kind_info(ref_of(o->api).kind)->token,
			ref_of(o->api).name);
	if (!cli->report)
		return;
	json_set_str(a, cli->report, "state", o->state);
	json_set_str(a, cli->report, "reason", o->reason);
	json_set_str(a, cli->report, "message", o->message);
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		json_set(a, cli->report, members[i],
			json_dup(a, json_path(o->api, "status", members[i], NULL)));
}

struct last_problem {
	char text[MAX_PROBLEM];
	int64_t polls; /* consecutive polls that found this problem */
};

/* Prints a problem when it has been unchanged for POLLS_BEFORE_PRINTING polls. */
static void problem_print_once(struct last_problem *last, const char *problem)
{
	if (!problem)
		problem = "";
	if (strncmp(last->text, problem, sizeof(last->text) - 1) != 0) {
		(void)snprintf(last->text, sizeof(last->text), "%s", problem);
		last->polls = 0;
	}
	if (++last->polls == POLLS_BEFORE_PRINTING && *problem)
		(void)fprintf(stderr, "waiting: %s\n", problem);
}

bool wait_for(struct cli *cli, const struct args *args, enum wait_goal goal, struct err *err)
{
	const char *name = args->name;
	const struct ref target = publish_target(cli, name);
	const char *subject =
		arena_printf(cli->arena, "%s \"%s\"", kind_info(target.kind)->token, target.name);
	const int64_t seconds = args->timeout < 0 ? WAIT_DEFAULT_S : args->timeout;
	const time_t end = time(NULL) + seconds;
	struct last_problem last = { .polls = 0 };

	for (;;) {
		/* Each poll has its own arena, because it reads whole documents. */
		AUTO(arena_auto) struct arena *a = arena_new();
		/* Without a function for pausing, there is only one poll. */
		const bool is_last = !cli->pause || time(NULL) >= end;
		struct cli poll = *cli;
		struct outcome o = { 0 };

		poll.arena = a;
		if (goal == WAIT_DELETION ? !deletion_poll(&poll, name, &o, err)
					  : !rollout_poll(&poll, name, goal, is_last, &o, err))
			return false;
		if (args->fail_on_breaking && !breaking_changes_poll(&poll, &o, err))
			return false;
		if (str_eq(o.state, "timeout") && !is_last) {
			problem_print_once(&last, o.problem);
			cli->pause(WAIT_POLL_MS);
			continue;
		}
		outcome_print(cli, cli->arena, &o);
		if (o.is_breaking)
			return err_set(
				err, ERR_INVALID, "%s (%s): %s", subject, o.reason, o.message);
		if (str_eq(o.state, "refused"))
			return err_set(err, ERR_INVALID, "the last change of %s %s (%s): %s",
				subject,
				o.is_warned ? "is rolled out, but has a warning" : "is refused",
				o.reason, o.message);
		if (!str_eq(o.state, "timeout"))
			return true;
		return err_set(err, ERR_INVALID, "%s is not %s after %lld s (%s): %s", subject,
			goal == WAIT_DELETION ? "deleted" : "ready", (long long)seconds, o.reason,
			o.message);
	}
}

bool wait_run(struct cli *cli, const struct args *args, struct err *err)
{
	return api_name_check(publish_target(cli, args->name).name, err) &&
	       wait_for(cli, args, args->strict ? WAIT_STRICT : WAIT_EDIT, err);
}
