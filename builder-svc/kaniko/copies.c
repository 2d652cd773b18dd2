#include "builder-svc/kaniko/copies.h"

#include <stdlib.h>

#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/queue.h"
#include "builder-svc/kaniko/status.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* On the Job: how many inputs earlier batches have copied. */
#define ANNOTATION_COPIED "apim.wso2.com/copied"

enum {
	/* Inputs copied per reconcile; this bounds memory, since a request may name 64 inputs of 1
	 * MiB. */
	BATCH = 4,
};

/* A ConfigMap or Secret in the API's namespace, and its copy in the build namespace. */
struct input {
	struct ref source;
	struct ref copy;
	const char *entry; /* NULL copies all entries */
};

static const struct object *job_get(const struct build *b)
{
	return job_status_of(b)->job;
}

/* Returns the number of copies that the Job needs: one for each document, and one for the settings.
 * Returns 0 without a Job or a build namespace. */
static size_t inputs_count(const struct build *b)
{
	return b->config.conf.build_namespace && job_get(b) ? b->record.request.definitions.n + 1
							    : 0;
}

/* Returns input i. The documents come first, and the settings last. */
static struct input input_at(const struct build *b, size_t i)
{
	const struct build_request *r = &b->record.request;
	const struct ref *api = &b->w->root_ref;
	const char *job = b->attempt.name;

	if (i == r->definitions.n)
		return (struct input){
			.source = { KIND_SECRET, api->ns, build_settings_name(b) },
			.copy = { KIND_SECRET, b->config.ns, job },
		};
	return (struct input){
		.source = { KIND_CONFIG_MAP, api->ns, r->definitions.at[i] },
		.copy = { KIND_CONFIG_MAP, b->config.ns, job_copy_name(b->arena, job, i) },
		.entry = i < r->entries.n ? r->entries.at[i] : NULL,
	};
}

/* Returns the index of the first input that earlier reconciles have not copied. */
static size_t batch_start(const struct build *b)
{
	const char *copied =
		job_get(b) ? meta_annotation(job_get(b)->json, ANNOTATION_COPIED) : NULL;

	return copied ? strtoul(copied, NULL, 10) : 0;
}

const struct json *copies_mounts(const struct build *b)
{
	struct json *list = json_array(b->arena);

	vec_foreach (const struct conf_mount *, m, &b->config.conf.mounts)
		if (m->kaniko && str_eq(m->ns, b->w->system_ns))
			json_add(list,
				json_format(b->arena,
					"{'kind':%s,'name':%s,'path':%s,'subPath':%s}",
					kind_info(m->kind)->kind, m->name, m->path, m->sub_path));
	return list;
}

static struct ref mount_source(const struct build *b, const struct json *mount)
{
	return (struct ref){ kind_by_name(json_get_str(mount, "kind")), b->config.ns,
		json_get_str(mount, "name") };
}

static void need_ref(struct needs *n, struct ref ref)
{
	need_child(n, ref.kind, ref.ns, ref.name);
}

static const struct json *object_get(const struct build *b, struct ref ref)
{
	return world_get(b->w, ref.kind, ref.ns, ref.name);
}

/* Returns whether one reconcile can create the Job, copy its inputs and start it. This is not
 * possible after an earlier attempt, whose leftover copies must be found and deleted first. */
static bool new_job_may_start(const struct build *b)
{
	return b->config.conf.build_namespace && !job_get(b) && !b->record.is_answered &&
	       b->record.request.definitions.n < BATCH && queue_is_read(b) && queue_has_slot(b);
}

bool copies_fit_new_job(const struct build *b)
{
	if (!new_job_may_start(b))
		return false;
	json_foreach (m, copies_mounts(b))
		if (!object_get(b, mount_source(b, m)))
			return false;
	/* The bound is inclusive, because the settings follow the documents. */
	for (size_t i = 0; i <= b->record.request.definitions.n; i++)
		if (!object_get(b, input_at(b, i).source))
			return false;
	return true;
}

void copies_need(const struct build *b, struct needs *n)
{
	const struct job_status *status = job_status_of(b);

	/* Copies are needed only in a build namespace, and only until the Job runs. */
	if (!b->config.conf.build_namespace || !b->record.has_request || !status->is_read ||
		(status->job && !status->is_suspended))
		return;
	need_input(n, KIND_CONFIG_MAP, b->w->system_ns, conf_object_name(CONF_MOUNTS));
	/* Read the inputs only if the Job, suspended or new, can start now. */
	const bool can_start =
		status->job ? queue_is_read(b) && queue_has_slot(b) : new_job_may_start(b);

	if (!can_start)
		return;
	json_foreach (m, copies_mounts(b))
		need_ref(n, mount_source(b, m));
	/* A new Job needs all sources at once, and a suspended one only its next batch. */
	if (!status->job)
		for (size_t i = 0; i <= b->record.request.definitions.n; i++)
			need_ref(n, input_at(b, i).source);
	for (size_t i = batch_start(b); i < inputs_count(b) && i < batch_start(b) + BATCH; i++) {
		const struct input in = input_at(b, i);
		const struct object *copy =
			world_find(b->w, in.copy.kind, in.copy.ns, in.copy.name);

		/* Read the copy first, and its source only if the copy turns out to be missing. */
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

static void copy_create(const struct build *b, struct plan *p, const struct input *in)
{
	const struct json *source = object_get(b, in->source);
	struct json *copy = json_format(p->arena,
		"{'apiVersion':'v1','kind':%s,'metadata':{'name':%s,'namespace':%s,'ownerReferences':"
		"[{'apiVersion':'batch/v1','kind':'Job','name':%s,'uid':%s}]}}",
		kind_info(in->copy.kind)->kind, in->copy.name, in->copy.ns, job_get(b)->ref.name,
		meta_uid(job_get(b)->json));

	json_set(p->arena, copy, "data", entries_of(p->arena, json_get(source, "data"), in->entry));
	if (json_get(source, "binaryData"))
		json_set(p->arena, copy, "binaryData",
			entries_of(p->arena, json_get(source, "binaryData"), in->entry));
	plan_apply(p, copy, PLAN_CREATE | PLAN_UNOWNED);
}

static bool copy_is_owned_by_job(const struct build *b, const struct json *copy)
{
	const struct json *owner = json_first(json_path(copy, "metadata", "ownerReferences", NULL));

	return str_eq(json_get_str(owner, "uid"), meta_uid(job_get(b)->json));
}

/* Records that the build waits for a missing object, and returns false. */
static bool missing_report(
	const struct build *b, struct plan *p, struct ref ref, const char *remedy)
{
	result_waiting(b, p, REASON_BUILD_PENDING,
		arena_printf(p->arena, "%s not found: %s", ref_text(p->arena, ref), remedy));
	return false;
}

/* Records on the Job how many inputs are copied, so that the next reconcile continues there. */
static void batch_advance(const struct build *b, struct plan *p, size_t copied)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'namespace':%s,'uid':%s,"
			"'resourceVersion':%s,'annotations':{'" ANNOTATION_COPIED "':%s}}}",
			job_get(b)->ref.name, b->config.ns, meta_uid(job_get(b)->json),
			meta_version(job_get(b)->json), arena_printf(p->arena, "%zu", copied)),
		PLAN_FOREIGN | PLAN_LATE);
}

bool copies_complete(const struct build *b, struct plan *p)
{
	bool batch_is_copied = true;
	size_t i = batch_start(b);

	json_foreach (m, copies_mounts(b))
		if (!object_get(b, mount_source(b, m)))
			return missing_report(b, p, mount_source(b, m),
				"create it, or remove it from the operator's ConfigMap mgw-deployment-configs");
	for (; i < inputs_count(b) && i < batch_start(b) + BATCH; i++) {
		const struct input in = input_at(b, i);
		const struct json *copy = object_get(b, in.copy);

		if (copy_is_owned_by_job(b, copy))
			continue;
		if (copy) { /* left by an earlier Job of this name */
			plan_delete(p, in.copy, meta_uid(copy));
			batch_is_copied = false;
		} else if (object_get(b, in.source)) {
			copy_create(b, p, &in);
		} else {
			return missing_report(b, p, in.source, "api-svc creates it again");
		}
	}
	if (batch_is_copied && i >= inputs_count(b))
		return true;
	if (batch_is_copied)
		batch_advance(b, p, i);
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job's inputs are being copied");
	return false;
}

void copies_delete(const struct build *b, struct plan *p)
{
	for (size_t i = 0; i < inputs_count(b); i++)
		plan_delete(p, input_at(b, i).copy, NULL);
}
