#include "api-svc/reconcile.h"

#include "api-svc/build.h"
#include "api-svc/credentials.h"
#include "api-svc/documents.h"
#include "api-svc/expose.h"
#include "api-svc/inputs.h"
#include "api-svc/mounts.h"
#include "api-svc/observe.h"
#include "api-svc/portal.h"
#include "api-svc/replicas.h"
#include "api-svc/rollout.h"
#include "api-svc/tiers.h"
#include "api-svc/transitions.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/verdict.h"
#include "lib/plan/world.h"

static const char *const required[] = { COND_ACCEPTED, COND_RESOLVED_REFS, COND_BUILT,
	COND_PROGRAMMED, NULL };

enum {
	CONFIGURATION_TEXT = 128 * 1024,
	IGNORED_TEXT = 1000,
	DAY_S = 24 * 60 * 60,
};

static const char *const announced[] = { COND_ACCEPTED, COND_RESOLVED_REFS, COND_BUILT,
	COND_PROGRAMMED, COND_READY, COND_POLICIES_RESOLVED, COND_CONFIGURATION_VALID,
	COND_UNUSED_FIELDS, NULL };

static bool is_gone(const struct world *w)
{
	return !w->root || meta_deleting(w->root);
}

void api_needs(const struct world *w, struct needs *n)
{
	struct inputs in;

	if (!w->root)
		documents_need_orphans(w, n);
	if (is_gone(w))
		return;
	inputs_read(w, &in);
	inputs_need(&in, n);
	build_need(w, n);
	rollout_need(w, n);
	credentials_need(w, n);
	documents_need(&in, n);
	replicas_need(&in, n);
	expose_need(&in, n);
	portal_need(&in, n);
}

/* The stream keeps the last wake of each deleted API, and a consumer that was created anew gets
 * them all again. */
static bool is_news(const struct world *w)
{
	return w->woken_s == 0 || w->now_s - w->woken_s < DAY_S;
}

/* Owner references take the children along; what is left is to say so, to have a build in hand
 * stopped, and to delete the documents that apictl created. */
static void say_goodbye(struct plan *p)
{
	plan_wake(p, "build.request", "the API is gone");
	if (p->world->root)
		return;
	if (is_news(p->world))
		plan_cloud_event(p, "deploy.removed", json_object(p->arena));
	documents_delete_orphans(p);
}

static bool is_true(const struct plan *p, const char *type)
{
	const struct condition *c = plan_condition_get(p, type);

	return c && str_eq(c->status, "True");
}

static void judge_inputs(struct plan *p, const struct inputs *in)
{
	const struct problem *refs =
		in->not_resolved.reason ? &in->not_resolved : &in->not_blocking;

	(void)plan_accept(p, &in->findings);
	if (in->not_accepted.reason)
		plan_condition(p, COND_ACCEPTED, "False", in->not_accepted.reason, "%s",
			in->not_accepted.message);
	else if (!in->scanned)
		plan_condition(p, COND_ACCEPTED, "Unknown", REASON_BLOCKED,
			"waiting for OpenAPI documents; see condition " COND_RESOLVED_REFS);
	else if (str_eq(plan_condition_get(p, COND_ACCEPTED)->reason, REASON_VALID))
		plan_condition(
			p, COND_ACCEPTED, "True", REASON_VALID, "fields and documents are valid");
	if (refs->reason)
		plan_condition(p, COND_RESOLVED_REFS, "False", refs->reason, "%s", refs->message);
	else
		plan_condition(p, COND_RESOLVED_REFS, "True", REASON_RESOLVED,
			"everything it names exists");
}

/* The namespace's own mgw-deployment-configs: its people see the API, not operator-status. */
static void judge_configuration(struct plan *p, const struct inputs *in)
{
	bool keeps = rollout_keeps_mounts(p, in);
	struct str s;

	str_init(&s, p->arena, CONFIGURATION_TEXT);
	vec_foreach (const struct finding *, x, &in->own_findings.all) {
		/* After it stands what a gateway without former mounts gets. */
		const char *end = keeps ? strrchr(x->message, ';') : NULL;

		str_addf(&s, "; %s: %.*s", x->path,
			(int)(end ? (size_t)(end - x->message) : strlen(x->message)), x->message);
	}
	if (s.len > 0)
		plan_condition(p, COND_CONFIGURATION_VALID, "False", REASON_INVALID_CONFIGURATION,
			"ConfigMap \"%s\" of namespace \"%s\" has errors%s%.900s",
			conf_object_name(CONF_MOUNTS), in->ns,
			keeps ? ", and the gateway keeps its mounts until they are corrected" : "",
			s.ptr);
}

static void add_ignored(struct str *s, size_t *left_out, enum kind kind, const char *name)
{
	size_t before = s->len;

	str_addf(s, "%s%s \"%s\"", before > 0 ? ", " : "", kind_info(kind)->kind, name);
	*left_out += s->len == before;
}

/* What an image has in it when the operator builds it. Credentials are mounted, but the URL of the
 * key manager that gets them is in the image. */
static const char *ignored_objects(struct arena *a, const struct inputs *in)
{
	size_t left_out = 0;
	struct str s;

	str_init(&s, a, IGNORED_TEXT);
	vec_foreach (const char *, map, &in->api.definitions)
		add_ignored(&s, &left_out, KIND_CONFIG_MAP, map);
	for (size_t i = 0; i < in->n_securities; i++)
		if (in->securities[i].n_issuers > 0 || in->securities[i].endpoint)
			add_ignored(&s, &left_out, KIND_SECURITY, in->securities[i].name);
	for (size_t i = 0; i < in->n_endpoints; i++)
		add_ignored(&s, &left_out, KIND_TARGET_ENDPOINT, in->endpoints[i].name);
	for (size_t i = 0; i < in->scan.tiers.n; i++)
		if (world_get(in->world, KIND_RATE_LIMITING, in->ns, in->scan.tiers.at[i]))
			add_ignored(&s, &left_out, KIND_RATE_LIMITING, in->scan.tiers.at[i]);
	vec_foreach (const char *, map, &in->api.hooks)
		add_ignored(&s, &left_out, KIND_CONFIG_MAP, map);
	vec_foreach (const char *, secret, &in->api.endpoint_certificates)
		add_ignored(&s, &left_out, KIND_SECRET, secret);
	return left_out > 0 ? arena_printf(a, "%s and %zu more", s.ptr, left_out) : s.ptr;
}

/* A pass that compiled nothing knows of no others than before. Other warnings are news, also when
 * the first is the same. */
static void judge_warnings(struct plan *p, const struct inputs *in)
{
	const struct json *before = status_condition(p->world->root, COND_DOCUMENT_WARNINGS);
	const char *code = json_get_str(before, "reason");
	const char *text = json_get_str(before, "message");

	if (in->compiled) {
		text = inputs_warnings(p->arena, &in->diagnostics, &code);
	} else if (in->api.image && in->scanned) {
		code = REASON_OBJECTS_IGNORED;
		text = arena_printf(p->arena,
			"image %s has the documents, issuers, key managers, limits and backends that it was built "
			"with, and ignores %s; remove spec.image to build an image with these",
			in->api.image, ignored_objects(p->arena, in));
	}
	if (!code)
		return;
	plan_condition(p, COND_DOCUMENT_WARNINGS, "True", code, "%s", text);
	if (!str_eq(text, json_get_str(before, "message")))
		plan_event(p, "Warning", code, "%s", text);
}

static void blocked(struct plan *p)
{
	plan_condition(p, COND_BUILT, "Unknown", REASON_BLOCKED, "waits for %s",
		is_true(p, COND_ACCEPTED) ? COND_RESOLVED_REFS : COND_ACCEPTED);
}

static void set_status(struct plan *p, const struct inputs *in, const struct image *image)
{
	struct json *kept = json_dup(p->arena, json_path(p->world->root, "status", "image", NULL));

	if (image->ref)
		kept = json_prune(json_format(p->arena, "{'ref':%s,'digest':%s,'inputHash':%s}",
			image->ref, image->digest, image->input_hash));
	json_set(p->arena, p->status, "image", kept);
	json_set_str(p->arena, p->status, "mode", mode_name(in->mode));
	json_set_int(p->arena, p->status, "replicas", in->api.replicas);
}

/* Deletes what former pods and builds of the API mounted, once there are none. */
static void clean_up(struct plan *p, const struct inputs *in, const struct image *image)
{
	bool rolled_out = image->ref && in->conf.deploy && is_true(p, COND_PROGRAMMED);

	credentials_apply(p, in, rolled_out);
	documents_apply(p, in, rolled_out);
	if (!rolled_out)
		return;
	if (!rollout_keeps_mounts(p, in))
		mounts_delete_unused(p, in);
	observe_delete_unused(p, in);
}

static void list_in_portal(struct plan *p, const struct inputs *in, const struct build *build,
	const struct image *image)
{
	portal_apply(p, in,
		&(struct portal_stage){
			.is_valid = is_true(p, COND_ACCEPTED) && !in->not_resolved.reason,
			.is_built = image->ref != NULL,
			.digest = image->digest,
			.contract = build->contract });
}

bool api_reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	struct image image = { .ref = NULL };
	struct build build = { .image = NULL };
	struct inputs in;

	if (is_gone(w)) {
		say_goodbye(p);
		return true;
	}
	inputs_read(w, &in);
	rollout_check(&in);
	if (!in.not_accepted.reason && !in.not_resolved.reason && !in.api.image)
		(void)build_compile(&in, &build);
	judge_inputs(p, &in);
	judge_configuration(p, &in);
	judge_warnings(p, &in);
	tiers_judge(p, &in);
	if (is_true(p, COND_ACCEPTED) && !in.not_resolved.reason) {
		mounts_apply(p, &in);
		observe_apply(p, &in);
		replicas_apply(p, &in);
		build_decide(p, &in, &build, &image);
	} else {
		blocked(p);
	}
	build_follow(p, &in);
	if (image.ref && in.conf.deploy)
		rollout_apply(p, &in, &image);
	rollout_judge(p, &in);
	clean_up(p, &in, &image);
	set_status(p, &in, &image);
	plan_summarize(p, required);
	list_in_portal(p, &in, &build, &image);
	plan_announce(p, announced);
	plan_warn_configuration(p, &in.conf_findings);
	transitions_publish(p, &in, build.contract);
	return true;
}
