#include "portal/core/txn.h"

#include <stdio.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"

static void read_release(void *arg)
{
	const struct txn_read *r = arg;

	arena_free(r->arena);
}

struct txn_read *txn_read_entry(struct txn *t, struct ref ref)
{
	struct arena *a = t->lasting ? t->lasting : t->arena;
	struct txn_read *r;

	vec_foreach (struct txn_read *, known, &t->reads)
		if (ref_eq(known->object.ref, ref))
			return known;
	r = arena_alloc(a, sizeof(*r));
	r->object.ref = (struct ref){ ref.kind, arena_dup(a, ref.ns), arena_dup(a, ref.name) };
	arena_defer(a, read_release, r);
	vec_add(a, &t->reads, r);
	return r;
}

bool txn_get(struct txn *t, struct ref ref, const struct json **ret)
{
	const struct txn_read *r = txn_read_entry(t, ref);

	*ret = r->object.json;
	t->incomplete = t->incomplete || !r->done;
	return r->done;
}

const struct txn_fetch *txn_fetch(struct txn *t, struct txn_fetch wanted)
{
	struct txn_fetch *queued;

	vec_foreach (const struct txn_fetch *, f, &t->fetches)
		if (str_eq(f->url, wanted.url) && str_eq(f->form, wanted.form))
			return f->done ? f : NULL;
	queued = arena_alloc(t->arena, sizeof(*queued));
	*queued = wanted;
	vec_add(t->arena, &t->fetches, queued);
	t->incomplete = true;
	return NULL;
}

const struct vec *txn_totals(struct txn *t, const char *filter, int64_t since_s)
{
	if (!t->totals.done || !str_eq(t->totals.filter, filter)) {
		t->totals = (struct txn_totals){ .filter = filter, .since_s = since_s };
		t->incomplete = true;
		return NULL;
	}
	return t->totals.failure ? NULL : &t->totals.texts;
}

static struct txn_change *change_queue(struct txn *t, enum change_type type, struct ref ref)
{
	struct txn_change *c = arena_alloc(t->arena, sizeof(*c));

	c->type = type;
	c->ref = ref;
	vec_add(t->arena, &t->changes, c);
	return c;
}

void txn_create(struct txn *t, struct json *body)
{
	/* No object has this version, so the write conflicts if the object exists. */
	json_set_str(t->arena, json_sub(t->arena, body, "metadata"), "resourceVersion", "1");
	change_queue(t, CHANGE_CREATE, ref_of(body))->body = body;
}

void txn_update(struct txn *t, const struct json *from, struct json *body)
{
	struct json *meta = json_sub(t->arena, body, "metadata");

	json_set_str(t->arena, meta, "resourceVersion", meta_version(from));
	json_set_str(t->arena, meta, "uid", meta_uid(from));
	change_queue(t, CHANGE_UPDATE, ref_of(body))->body = body;
}

void txn_delete(struct txn *t, const struct json *object)
{
	change_queue(t, CHANGE_DELETE, ref_of(object))->uid = meta_uid(object);
}

void txn_put_config_map(
	struct txn *t, const struct json *from, const char *name, const struct json *data)
{
	struct json *body = json_prune(json_format(t->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,'labels':{%s:%s}},'data':%j}",
		t->portal->ns, name, LABEL_PART_OF, PART_OF, data));

	if (from)
		txn_update(t, from, body);
	else
		txn_create(t, body);
}

void txn_event(struct txn *t, const char *what, const char *subject, struct json *data)
{
	struct txn_event *e = arena_alloc(t->arena, sizeof(*e));
	const char *id = json_get_str(data, "api");
	const char *api = catalog_gateway(t->portal->catalog, id ? id : subject);

	*e = (struct txn_event){ what, arena_dup(t->arena, subject), data, arena_dup(t->arena, api),
		false };
	vec_add(t->arena, &t->events, e);
}

void txn_log(struct txn *t, const char *what, const char *subject, const char *api)
{
	struct txn_event *e = arena_alloc(t->arena, sizeof(*e));

	*e = (struct txn_event){ .what = what,
		.subject = arena_dup(t->arena, subject),
		.data = json_object(t->arena),
		.api = arena_dup(t->arena, api),
		.is_only_logged = true };
	vec_add(t->arena, &t->events, e);
}

char *txn_uuid(struct txn *t)
{
	uint64_t x = t->clock->random(t->clock->self);
	uint64_t y = t->clock->random(t->clock->self);

	return arena_printf(t->arena, "%08x-%04x-4%03x-%04x-%012llx", (unsigned int)(x >> 32),
		(unsigned int)(x >> 16 & 0xffff), (unsigned int)(x & 0xfff),
		(unsigned int)(y >> 48 & 0x3fff) | 0x8000U,
		(unsigned long long)(y & 0xffffffffffffULL));
}
