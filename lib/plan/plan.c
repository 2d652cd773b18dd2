#include "lib/plan/plan.h"

#include <stdarg.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/conditions.h"
#include "lib/plan/labels.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

struct plan *plan_new(struct arena *a, const struct world *w)
{
	struct plan *p = arena_alloc(a, sizeof(*p));

	p->arena = a;
	p->world = w;
	p->status = json_object(a);
	p->traceparent = w->traceparent;
	return p;
}

struct plan *plan_new_refused(struct arena *a, const struct world *w, struct check refusal)
{
	struct plan *p = plan_new(a, w);

	plan_check(p, check_again(refusal, PLAN_POLL_S));
	p->refusal = plan_check_get(p, refusal.type);
	return p;
}

static void add_owner(struct plan *p, struct json *meta)
{
	const struct world *w = p->world;
	const struct kind_info *info = kind_info(w->root_ref.kind);
	struct json *owners = json_array(p->arena);

	json_add(owners,
		json_format(p->arena,
			"{'apiVersion':%s,'kind':%s,'name':%s,'uid':%s,"
			"'controller':true,'blockOwnerDeletion':true}",
			info->api_version, info->kind, w->root_ref.name, meta_uid(w->root)));
	json_set(p->arena, meta, "ownerReferences", owners);
}

static void add_label(struct plan *p, struct json *labels, const char *key, const char *value)
{
	/* A label holds at most 63 characters; a longer name is found by owner reference alone. */
	if (value && strlen(value) <= 63)
		json_set_str(p->arena, labels, key, value);
}

/* Who made it and for whom: what the watcher selects by and the garbage collector follows. */
static void adopt(struct plan *p, struct json *body, unsigned int flags)
{
	const struct world *w = p->world;
	struct json *meta = json_sub(p->arena, body, "metadata");
	struct json *labels = json_sub(p->arena, meta, "labels");
	char *generation;

	json_set_str(p->arena, labels, LABEL_PART_OF, PART_OF);
	if (!(flags & PLAN_UNOWNED)) {
		add_label(p, labels, LABEL_OWNER_KIND, kind_info(w->root_ref.kind)->token);
		add_label(p, labels, LABEL_OWNER, w->root_ref.name);
		add_owner(p, meta);
	}
	/* An unowned object is written for several roots: their generations say nothing about it.
	 */
	if (w->root && !(flags & PLAN_UNOWNED)) {
		generation = arena_printf(p->arena, "%lld", (long long)meta_generation(w->root));
		json_set_str(p->arena, json_sub(p->arena, meta, "annotations"),
			ANNOTATION_GENERATION, generation);
	}
	if (flags & PLAN_CREATE)
		json_set_str(p->arena, json_sub(p->arena, meta, "annotations"), ANNOTATION_TRACE,
			w->traceparent);
}

void plan_inherit_labels(struct plan *p, struct vec keys)
{
	p->inherited_labels = keys;
	/* This record makes the watcher report edits of the labels. */
	if (keys.n > 0)
		json_set_str(p->arena, p->status, STATUS_OBSERVED_LABELS,
			labels_version(p->arena, p->world->root));
}

static void add_inherited_labels(struct plan *p, struct json *body, unsigned int flags)
{
	const struct ref ref = ref_of(body);

	/* A shared object keeps its first values. Otherwise its roots would overwrite each other's
	 * without end. */
	if (flags & PLAN_UNOWNED)
		labels_inherit(p->arena, &p->inherited_labels,
			world_get(p->world, ref.kind, ref.ns, ref.name), body);
	labels_inherit(p->arena, &p->inherited_labels, p->world->root, body);
}

static struct plan_apply *add_apply(
	struct plan *p, struct json *body, unsigned int flags, const char *salt)
{
	struct plan_apply *apply = arena_alloc(p->arena, sizeof(*apply));
	struct json *meta = json_sub(p->arena, body, "metadata");

	json_prune(body);
	if (!json_get(meta, "namespace"))
		json_set_str(p->arena, meta, "namespace", p->world->root_ref.ns);
	if (!(flags & PLAN_FOREIGN)) {
		adopt(p, body, flags);
		add_inherited_labels(p, body, flags);
	}
	*apply = (struct plan_apply){ body, flags, .salt = salt };
	if (!p->refusal)
		vec_add(p->arena, &p->applies, apply);
	return apply;
}

void plan_apply(struct plan *p, struct json *body, unsigned int flags)
{
	add_apply(p, body, flags, NULL);
}

void plan_apply_and_amend(
	struct plan *p, struct json *body, unsigned int flags, struct plan_amendment amendment)
{
	add_apply(p, body, flags, NULL)->amendment = amendment;
}

void plan_apply_secret(struct plan *p, struct json *body, const struct json *source)
{
	add_apply(p, body, PLAN_URGENT, meta_uid(source));
}

const struct plan_apply *plan_apply_find(const struct plan *p, enum kind kind, const char *name)
{
	vec_foreach (const struct plan_apply *, x, &p->applies) {
		const struct ref ref = ref_of(x->body);

		if (ref.kind == kind && str_eq(ref.name, name))
			return x;
	}
	return NULL;
}

void plan_delete(struct plan *p, struct ref ref, const char *uid)
{
	struct plan_delete *d = arena_alloc(p->arena, sizeof(*d));

	*d = (struct plan_delete){ ref, uid };
	vec_add(p->arena, &p->deletes, d);
}

static struct condition *condition_find(const struct plan *p, const char *type)
{
	vec_foreach (struct condition *, c, &p->conditions)
		if (str_eq(c->type, type))
			return c;
	return NULL;
}

void plan_condition_set(struct plan *p, struct condition c)
{
	struct condition *slot = condition_find(p, c.type);

	if (!slot) {
		slot = arena_alloc(p->arena, sizeof(*slot));
		vec_add(p->arena, &p->conditions, slot);
	}
	*slot = c;
}

const struct condition *plan_condition_get(const struct plan *p, const char *type)
{
	return condition_find(p, type);
}

static struct check *check_find(const struct plan *p, const char *type)
{
	vec_foreach (struct check *, c, &p->checks)
		if (str_eq(c->type, type))
			return c;
	return NULL;
}

void plan_check(struct plan *p, struct check c)
{
	struct check *slot = check_find(p, c.type);
	const struct condition_rule *rule;

	plan_revisit(p, c.recheck_s);
	if (!c.type || (slot && slot == p->refusal))
		return;
	if (!slot) {
		slot = arena_alloc(p->arena, sizeof(*slot));
		vec_add(p->arena, &p->checks, slot);
	}
	*slot = c = check_worse(*slot, c);
	rule = condition_rule(p->world->root_ref.kind, c.type, c.reason);
	if (!rule)
		abort();
	if (!str_eq(c.type, CHECK_LIVE))
		plan_condition_set(p, (struct condition){ c.type, condition_status(rule, c.state),
					      c.reason, c.message });
}

const struct check *plan_check_get(const struct plan *p, const char *type)
{
	return check_find(p, type);
}

void plan_event(struct plan *p, const char *type, const char *reason, const char *message_fmt, ...)
{
	struct plan_event *e = arena_alloc(p->arena, sizeof(*e));
	va_list ap;

	va_start(ap, message_fmt);
	*e = (struct plan_event){ type, reason, arena_vprintf(p->arena, message_fmt, ap) };
	va_end(ap);
	vec_add(p->arena, &p->events, e);
}

bool plan_changed(const struct plan *p, const char *condition_type)
{
	const struct condition *now = condition_find(p, condition_type);
	const struct json *then = status_condition(p->world->root, condition_type);

	if (!now)
		return then != NULL;
	return !str_eq(now->status, json_get_str(then, "status")) ||
	       !str_eq(now->reason, json_get_str(then, "reason"));
}

static void add_message(struct plan *p, struct plan_message message)
{
	struct plan_message *m = arena_alloc(p->arena, sizeof(*m));

	*m = message;
	vec_add(p->arena, &p->messages, m);
}

void plan_publish_msg(struct plan *p, enum subject subject, struct msg m)
{
	const struct subject_info *info = subject_info(subject);
	const struct ref about = m.ref.kind != KIND_NONE ? m.ref : p->world->root_ref;

	if (p->refusal)
		return;
	m.type = info->type;
	add_message(p, (struct plan_message){
			       .subject = subject_for(p->arena, info->prefix, about.ns, about.name),
			       .msg = m });
}

void plan_publish(struct plan *p, enum subject subject, const char *cause)
{
	plan_publish_msg(p, subject, (struct msg){ .cause = cause });
}

void plan_cloud_event(struct plan *p, const char *what, struct json *data)
{
	const struct ref *root = &p->world->root_ref;
	char *prefix = arena_printf(p->arena, "evt.%s", what);

	json_set(p->arena, data, "object",
		json_format(p->arena, "{'kind':%s,'namespace':%s,'name':%s,'generation':%l}",
			kind_info(root->kind)->kind, root->ns, root->name,
			meta_generation(p->world->root)));
	json_set_str(p->arena, json_sub(p->arena, data, "object"), "uid", meta_uid(p->world->root));
	add_message(p, (struct plan_message){
			       .subject = subject_for(p->arena, prefix, root->ns, root->name),
			       .ce_type = arena_printf(p->arena, "com.wso2.apim.%s", what),
			       .data = data,
		       });
}

void plan_cloud_event_if_missing(struct plan *p, const char *what, struct json *data)
{
	plan_cloud_event(p, what, data);
	((struct plan_message *)p->messages.at[p->messages.n - 1])->if_missing = true;
}

void plan_requeue(struct plan *p, int64_t after_ms)
{
	if (p->requeue_ms == 0 || after_ms < p->requeue_ms)
		p->requeue_ms = after_ms;
}

void plan_revisit(struct plan *p, int64_t after_s)
{
	if (after_s > 0 && (p->revisit_s == 0 || after_s < p->revisit_s))
		p->revisit_s = after_s;
}

bool plan_has_status(const struct plan *p)
{
	return p->world->root && !meta_deleting(p->world->root) && !p->keep_status;
}

/* ---- status ---- */

static struct json *condition_json(const struct plan *p, const struct condition *c)
{
	const struct json *then = status_condition(p->world->root, c->type);
	const char *since = json_get_str(then, "lastTransitionTime");

	if (!since || !str_eq(c->status, json_get_str(then, "status")))
		since = clock_rfc3339(p->arena, p->world->now_s * 1000);
	return json_format(p->arena,
		"{'type':%s,'status':%s,'reason':%s,'message':%s,'lastTransitionTime':%s,"
		"'observedGeneration':%l}",
		c->type, c->status, c->reason, c->message, since, meta_generation(p->world->root));
}

/* The watcher repeats a requeue at its interval, so polling writes no status. Neither does a
 * distant date that stays the same. */
static struct json *requeue_json(const struct plan *p)
{
	const struct json *stored = json_path(p->world->root, "status", "requeue", NULL);
	int64_t after_s = (p->requeue_ms + 999) / 1000;
	const char *at;

	if (after_s == 0 || (p->revisit_s > 0 && p->revisit_s < after_s))
		after_s = p->revisit_s;
	if (after_s == 0)
		return NULL;
	at = clock_rfc3339(p->arena, (p->world->now_s + after_s) * 1000);
	if (json_get_int(stored, "intervalSeconds", 0) == after_s ||
		(after_s > 60 && str_eq(json_get_str(stored, "at"), at)))
		return json_dup(p->arena, stored);
	return json_format(p->arena, "{'at':%s,'intervalSeconds':%l}", at, after_s);
}

struct json *plan_status_json(
	const struct plan *p, const struct json *dependencies, const struct json *children)
{
	struct json *status = json_dup(p->arena, p->status);
	struct json *conditions = json_array(p->arena);

	vec_foreach (const struct condition *, c, &p->conditions)
		json_add(conditions, condition_json(p, c));
	json_set_int(p->arena, status, "observedGeneration", meta_generation(p->world->root));
	json_set(p->arena, status, "conditions", conditions);
	if (kind_is_ours(p->world->root_ref.kind))
		json_set(p->arena, status, "requeue", requeue_json(p));
	json_set(p->arena, status, "dependencies", json_dup(p->arena, dependencies));
	json_set(p->arena, status, "children", json_dup(p->arena, children));
	return status;
}
