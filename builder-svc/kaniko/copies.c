#include "builder-svc/kaniko/copies.h"

#include <stdlib.h>

#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/queue.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_COPIED "apim.wso2.com/copied" /* on the Job: the inputs of earlier batches */

enum {
	BATCH = 4, /* inputs in memory at a time: a request may name 64 of a megabyte each */
};

struct input {
	struct ref source;
	struct ref copy;
	const char *entry; /* NULL: all */
};

static size_t inputs_count(const struct scene *s)
{
	return s->conf.build_namespace && s->job ? s->request.definitions.n + 1 : 0;
}

/* The documents, then the settings. */
static struct input input_at(const struct scene *s, size_t i)
{
	const struct build_request *r = &s->request;
	const struct ref *api = &s->w->root_ref;
	const char *job = s->job->ref.name;

	if (i == r->definitions.n)
		return (struct input){
			.source = { KIND_SECRET, api->ns,
				arena_printf(s->arena, "%s-mgw-conf", api->name) },
			.copy = { KIND_SECRET, s->job_ns, job },
		};
	return (struct input){
		.source = { KIND_CONFIG_MAP, api->ns, r->definitions.at[i] },
		.copy = { KIND_CONFIG_MAP, s->job_ns, job_copy_name(s->arena, job, i) },
		.entry = i < r->entries.n ? r->entries.at[i] : NULL,
	};
}

static size_t batch_start(const struct scene *s)
{
	const char *copied = s->job ? meta_annotation(s->job->json, ANNOTATION_COPIED) : NULL;

	return copied ? strtoul(copied, NULL, 10) : 0;
}

const struct json *copies_mounts(const struct scene *s)
{
	struct json *list = json_array(s->arena);

	vec_foreach (const struct conf_mount *, m, &s->conf.mounts)
		if (m->kaniko && str_eq(m->ns, s->w->system_ns))
			json_add(list,
				json_format(s->arena,
					"{'kind':%s,'name':%s,'path':%s,'subPath':%s}",
					kind_info(m->kind)->kind, m->name, m->path, m->sub_path));
	return list;
}

static struct ref mount_source(const struct scene *s, const struct json *mount)
{
	return (struct ref){ kind_by_name(json_get_str(mount, "kind")), s->job_ns,
		json_get_str(mount, "name") };
}

static void need_ref(struct needs *n, struct ref ref)
{
	need_child(n, ref.kind, ref.ns, ref.name);
}

static const struct json *scene_get(const struct scene *s, struct ref ref)
{
	return world_get(s->w, ref.kind, ref.ns, ref.name);
}

void copies_needs(const struct scene *s, struct needs *n)
{
	if (!s->conf.build_namespace || !s->looked || (s->job && !s->is_queued))
		return;
	need_input(n, KIND_CONFIG_MAP, s->w->system_ns, conf_object_name(CONF_MOUNTS));
	if (!s->job || !turn_is_known(s) || !turn_has_come(s))
		return;
	json_foreach (m, copies_mounts(s))
		need_ref(n, mount_source(s, m));
	for (size_t i = batch_start(s); i < inputs_count(s) && i < batch_start(s) + BATCH; i++) {
		const struct input in = input_at(s, i);
		const struct object *copy =
			world_find(s->w, in.copy.kind, in.copy.ns, in.copy.name);

		need_ref(n, copy && !copy->json ? in.source : in.copy);
	}
}

static struct json *entries_of(struct arena *a, const struct json *data, const char *entry)
{
	struct json *ret = json_object(a);

	json_foreach (e, data)
		if (!entry || str_eq(json_key(e), entry))
			json_set(a, ret, json_key(e), json_dup(a, e));
	return ret;
}

static void copy_create(const struct scene *s, struct plan *p, const struct input *in)
{
	const struct json *source = scene_get(s, in->source);
	struct json *copy = json_format(p->arena,
		"{'apiVersion':'v1','kind':%s,'metadata':{'name':%s,'namespace':%s,'ownerReferences':"
		"[{'apiVersion':'batch/v1','kind':'Job','name':%s,'uid':%s}]}}",
		kind_info(in->copy.kind)->kind, in->copy.name, in->copy.ns, s->job->ref.name,
		meta_uid(s->job->json));

	json_set(p->arena, copy, "data", entries_of(p->arena, json_get(source, "data"), in->entry));
	if (json_get(source, "binaryData"))
		json_set(p->arena, copy, "binaryData",
			entries_of(p->arena, json_get(source, "binaryData"), in->entry));
	plan_apply(p, copy, PLAN_CREATE | PLAN_UNOWNED);
}

static bool copy_is_current(const struct scene *s, const struct json *copy)
{
	const struct json *owner = json_first(json_path(copy, "metadata", "ownerReferences", NULL));

	return str_eq(json_get_str(owner, "uid"), meta_uid(s->job->json));
}

static bool note_missing(const struct scene *s, struct plan *p, struct ref ref, const char *remedy)
{
	note_waiting(s, p, REASON_BUILD_PENDING,
		arena_printf(p->arena, "%s not found: %s", ref_text(p->arena, ref), remedy));
	return false;
}

static void batch_advance(const struct scene *s, struct plan *p, size_t copied)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'namespace':%s,'uid':%s,"
			"'resourceVersion':%s,'annotations':{'" ANNOTATION_COPIED "':%s}}}",
			s->job->ref.name, s->job_ns, meta_uid(s->job->json),
			meta_version(s->job->json), arena_printf(p->arena, "%zu", copied)),
		PLAN_FOREIGN);
}

bool copies_complete(const struct scene *s, struct plan *p)
{
	bool is_copied = true;
	size_t i = batch_start(s);

	json_foreach (m, copies_mounts(s))
		if (!scene_get(s, mount_source(s, m)))
			return note_missing(s, p, mount_source(s, m),
				"create it, or remove it from the operator's ConfigMap mgw-deployment-configs");
	for (; i < inputs_count(s) && i < batch_start(s) + BATCH; i++) {
		const struct input in = input_at(s, i);
		const struct json *copy = scene_get(s, in.copy);

		if (copy_is_current(s, copy))
			continue;
		is_copied = false;
		if (copy) /* of an earlier Job of this name */
			plan_delete(p, in.copy, meta_uid(copy));
		else if (scene_get(s, in.source))
			copy_create(s, p, &in);
		else
			return note_missing(s, p, in.source, "api-svc creates it again");
	}
	if (is_copied && i >= inputs_count(s))
		return true;
	if (is_copied)
		batch_advance(s, p, i);
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job's inputs are being copied");
	return false;
}

void copies_delete(const struct scene *s, struct plan *p)
{
	for (size_t i = 0; i < inputs_count(s); i++)
		plan_delete(p, input_at(s, i).copy, NULL);
}
