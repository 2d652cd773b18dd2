/* Publishes CloudEvents, with an id and a trace context. Services keep no state, so the object's
 * last events are read from the stream, to detect a duplicate and to link each event to the
 * previous one of the same change. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	ID_DIGITS = 20,
	TRACE_PREFIX = 35, /* version and trace id of a traceparent */
};

struct history {
	const struct json *last; /* the last event about the object */
	/* The last event of the same group: a pair such as api.accepted and api.rejected, or else
	 * all events with the same first word. */
	const struct json *last_of_group;
};

/* Reads the object's last event whose type matches `what`, such as "api.accepted" or "build.*", and
 * stores it in *last if it is newer. Returns false if the read fails. */
static bool last_read(
	struct runtime *rt, const struct plan *p, const char *what, const struct json **last)
{
	struct arena *a = p->arena;
	const struct ref root = p->world->root_ref;
	const char *filter = subject_for(a, arena_printf(a, "evt.%s", what), root.ns, root.name);
	const struct json *found;
	struct err ignored; /* publishing the event matters more than linking it */

	if (!rt->bus.last_event(rt->bus.self, a, filter, &found, &ignored))
		return false;
	if (!*last || (found && version_before(json_get_str(*last, "sequence"),
					json_get_str(found, "sequence"))))
		*last = found;
	return true;
}

static bool history_read(
	struct runtime *rt, const struct plan *p, const struct plan_message *m, struct history *ret)
{
	static const char *const pairs[][2] = { { "api.accepted", "api.rejected" },
		{ "api.problem", "api.resolved" } };
	const char *what = m->subject + strlen("evt.");

	if (!rt->bus.last_event || !last_read(rt, p, "*.*", &ret->last))
		return false;
	if (!ret->last)
		return true;
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++)
		if (str_starts(what, pairs[i][0]) || str_starts(what, pairs[i][1]))
			return last_read(rt, p, pairs[i][0], &ret->last_of_group) &&
			       last_read(rt, p, pairs[i][1], &ret->last_of_group);
	return last_read(rt, p, arena_printf(p->arena, "%.*s.*", (int)strcspn(what, "."), what),
		&ret->last_of_group);
}

static bool event_is_repeated(
	const struct plan *p, const struct plan_message *m, const struct history *h)
{
	/* deploy.ready and the event of a deletion conclude a change, so they are compared with the
	 * object's very last event. After any other event, they conclude a new change and are not
	 * duplicates. */
	const bool is_final = str_ends(m->ce_type, ".deploy.ready") || !p->world->root;
	const struct json *before = is_final ? h->last : h->last_of_group;
	const struct json *data = json_get(before, "data");

	if (!str_eq(json_get_str(before, "type"), m->ce_type))
		return false;
	if (!m->if_missing)
		return json_equal(data, m->data);
	/* Ignore the member "object", because a duplicate may name a later generation there. */
	json_foreach (member, data)
		if (!str_eq(json_key(member), "object") &&
			!json_equal(member, json_get(m->data, json_key(member))))
			return false;
	return true;
}

/* Computes the event's id. Replicas that reconcile the same version of the object get the same
 * id. */
static const char *event_id(
	const struct plan *p, const struct plan_message *m, const struct history *h)
{
	const struct world *w = p->world;
	const struct json *identity = json_format(p->arena, "[%s,%j,%s,%s]", m->ce_type, m->data,
		w->root ? meta_version(w->root) : w->traceparent,
		json_get_str(h->last_of_group, "id"));

	return arena_dupn(p->arena, json_sha256(p->arena, identity), ID_DIGITS);
}

/* Makes the event a span of the change's trace. Its span id is the beginning of its own id. */
static void set_trace(const struct plan *p, const struct history *h, struct bus_message *ret)
{
	const char *trace = arena_printf(p->arena, "%.*s", TRACE_PREFIX, p->traceparent);
	const char *before = json_get_str(h->last, "traceparent");
	const char *previous = json_get_str(h->last, "id");

	ret->traceparent = arena_printf(p->arena, "%s-%.16s-01", trace, ret->id);
	if (before && previous && str_starts(before, trace))
		ret->tracestate = arena_printf(p->arena, "previous=%s", previous);
}

bool runtime_cloud_event(
	struct runtime *rt, const struct plan *p, const struct plan_message *m, struct err *err)
{
	const struct ref root = p->world->root_ref;
	const char *data = json_text(p->arena, m->data);
	struct history h = { 0 };
	struct bus_message message = {
		.subject = m->subject,
		.data = data,
		.n = strlen(data),
		.ce_type = m->ce_type,
		.ce_source = arena_printf(p->arena, "/apim.wso2.com/%s", rt->service->name),
		.ce_subject = arena_printf(p->arena, "%s/%s", root.ns, root.name),
		.ce_time_ms = rt->clock.now_ms(rt->clock.self),
	};
	const bool is_known = history_read(rt, p, m, &h);

	if (is_known && event_is_repeated(p, m, &h))
		return true;
	/* An if_missing event replaces one that was lost. If the stream has no events of this
	 * object at all, the original has probably expired, so nothing is published. */
	if (m->if_missing && (!is_known || !h.last))
		return true;
	message.id = message.ce_id = event_id(p, m, &h);
	if (p->traceparent)
		set_trace(p, &h, &message);
	return rt->bus.publish(rt->bus.self, &message, err);
}
