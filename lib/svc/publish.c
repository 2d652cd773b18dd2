#include "lib/api/derived_name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/denied.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	EVENT_MESSAGE_MAX = 1000,
	ID_DIGITS = 20
};

/* Equal when the same decision is told again after a crash, different for every later one. */
static const char *id_of(const struct plan *p, const char *what, const char *detail)
{
	const struct world *w = p->world;
	char *text =
		arena_printf(p->arena, "%s/%s/%s/%s/%s", meta_uid(w->root) ? meta_uid(w->root) : "",
			meta_version(w->root) ? meta_version(w->root) : "", what,
			detail ? detail : "", w->traceparent ? w->traceparent : "");

	return arena_dupn(p->arena, sha256_hex(p->arena, text, strlen(text)), ID_DIGITS);
}

static bool msg_publish(struct runtime *rt, const struct plan *p,
	const struct plan_message *planned, struct err *err)
{
	const struct world *w = p->world;
	struct bus_message out = { .subject = planned->subject, .traceparent = p->traceparent };
	struct msg m = planned->msg;

	m.system_mark = w->system_mark;
	if (m.ref.kind == KIND_NONE) {
		m.ref = w->root_ref;
		m.uid = meta_uid(w->root);
		m.generation = meta_generation(w->root);
		m.resource_version = meta_version(w->root);
		m.traceparent = p->traceparent;
	}
	msg_encode(p->arena, &m, &out.data, &out.n);
	return rt->bus.publish(rt->bus.self, &out, err);
}

static struct json *event_json(struct runtime *rt, const struct plan *p, const struct plan_event *e)
{
	const struct world *w = p->world;
	const struct kind_info *info = kind_info(w->root_ref.kind);
	const char *now = clock_rfc3339(p->arena, rt->clock.now_ms(rt->clock.self));
	const char *message = arena_dupn(p->arena, e->message,
		strlen(e->message) < EVENT_MESSAGE_MAX ? strlen(e->message) : EVENT_MESSAGE_MAX);

	return json_prune(json_format(p->arena,
		"{'apiVersion':'v1','kind':'Event','metadata':{'namespace':%s,'name':%s},"
		"'involvedObject':{'apiVersion':%s,'kind':%s,'namespace':%s,'name':%s,'uid':%s,"
		"'resourceVersion':%s},'type':%s,'reason':%s,'message':%s,'source':{'component':%s},"
		"'reportingComponent':%s,'reportingInstance':%s,'firstTimestamp':%s,'lastTimestamp':%s,"
		"'count':1}",
		w->root_ref.ns,
		arena_printf(p->arena, "%s.%s", name_cut(p->arena, w->root_ref.name, 200),
			id_of(p, e->reason, e->message)),
		info->api_version, info->kind, w->root_ref.ns, w->root_ref.name, meta_uid(w->root),
		meta_version(w->root), e->type, e->reason, message, rt->service->name,
		rt->service->name, rt->instance, now, now));
}

/* CloudEvents first: a message makes another service publish the events that follow them. */
bool runtime_publish(struct runtime *rt, const struct plan *p, struct err *err)
{
	vec_foreach (const struct plan_message *, m, &p->messages) {
		runtime_keep_alive(rt);
		if (m->ce_type && !runtime_cloud_event(rt, p, m, err))
			return err_wrap(err, "publish %s", m->subject);
	}
	vec_foreach (const struct plan_message *, m, &p->messages) {
		runtime_keep_alive(rt);
		if (!m->ce_type && !msg_publish(rt, p, m, err))
			return err_wrap(err, "publish %s", m->subject);
	}
	return true;
}

/* All at once: an event of the same name is the same event, told again after a crash. */
void runtime_events(struct runtime *rt, const struct plan *p)
{
	struct kube_apply *batch = arena_alloc(p->arena, p->events.n * sizeof(*batch) + 1);
	struct err err = { .code = ERR_NONE };
	size_t n = 0;

	if (!p->world->root || p->events.n == 0)
		return;
	vec_foreach (const struct plan_event *, e, &p->events)
		batch[n++] = (struct kube_apply){
			.body = event_json(rt, p, e), .manager = rt->service->name, .force = true
		};
	runtime_keep_alive(rt);
	if (rt->kube.apply(rt->kube.self, p->arena, batch, n, &err) || err.code == ERR_ENDING)
		return;
	/* The deletion of a namespace can remove the RoleBinding in the middle of a reconcile. If
	 * the object stays, the next reconcile reports the missing rights. */
	if (denied_by_role(&err))
		log_info("cannot write Kubernetes events, ignored", kv_int("n", (int64_t)n),
			kv_str("err", err.msg));
	else
		log_error("cannot write Kubernetes events, ignored", kv_int("n", (int64_t)n),
			kv_str("err", err.msg));
}
