#include "tests/support/plan_json.h"

#include "lib/json/json.h"
#include "lib/plan/plan.h"

static struct json *applies_json(struct arena *a, const struct plan *p)
{
	struct json *list = json_array(a);

	vec_foreach (const struct plan_apply *, x, &p->applies) {
		struct json *o = json_format(a, "{'body':%j,'foreign':%b,'unowned':%b,'create':%b}",
			x->body, (x->flags & PLAN_FOREIGN) != 0, (x->flags & PLAN_UNOWNED) != 0,
			(x->flags & PLAN_CREATE) != 0);

		if (x->flags & PLAN_UNRECORDED)
			json_set_bool(a, o, "unrecorded", true);
		if (x->flags & PLAN_DISOWNED)
			json_set_bool(a, o, "disowned", true);
		json_add(list, o);
	}
	return list;
}

static struct json *messages_json(struct arena *a, const struct plan *p)
{
	struct json *list = json_array(a);

	vec_foreach (const struct plan_message *, m, &p->messages)
		json_add(list,
			json_prune(json_format(a,
				"{'subject':%s,'cause':%s,'image':%s,'type':%s,'data':%j}",
				m->subject, m->msg.cause, m->msg.image, m->ce_type, m->data)));
	return list;
}

char *plan_json(struct arena *a, const struct plan *p)
{
	struct json *out = json_object(a);
	struct json *deletes = json_array(a);
	struct json *events = json_array(a);

	vec_foreach (const struct plan_delete *, d, &p->deletes)
		json_add_str(a, deletes, ref_text(a, d->ref));
	vec_foreach (const struct plan_event *, e, &p->events)
		json_add(events, json_format(a, "{'type':%s,'reason':%s,'message':%s}", e->type,
					 e->reason, e->message));
	json_set(a, out, "apply", applies_json(a, p));
	json_set(a, out, "delete", deletes);
	json_set(a, out, "events", events);
	json_set(a, out, "publish", messages_json(a, p));
	json_set(a, out, "status", plan_status_json(p, NULL, NULL));
	json_set_int(a, out, "requeueMs", p->requeue_ms);
	json_set_bool(a, out, "keepStatus", p->keep_status);
	return json_canonical(a, out);
}
