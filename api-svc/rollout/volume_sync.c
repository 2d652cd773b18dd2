#include "api-svc/rollout/volume_sync.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/rollout/rollout.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/deployment.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* kubelet syncs a pod every 60 to 90 seconds by default. A gateway reloads within 5. */
	SYNC_S = 100,
	HASH_DIGITS = 16,
};

/* kubelet stops watching an immutable object, and gives its cached contents to new pods, too. */
static void immutable_warn(struct inputs *in, enum kind kind, const char *name)
{
	if (name && json_get_bool(world_get(in->world, kind, in->ns, name), "immutable", false))
		finding_add(&in->findings, FINDING_ADJUSTED,
			arena_printf(in->arena, "%s \"%s\"", kind_info(kind)->kind, name),
			"is immutable, so pods would not get a replacement of the same name; create it again without immutable (docs/pipelines.md)");
}

void volumes_read(struct inputs *in)
{
	immutable_warn(in, KIND_SECRET, in->api.tls_secret);
	immutable_warn(in, KIND_SECRET, CLIENT_TRUST_SECRET);
	immutable_warn(in, KIND_SECRET, BACKEND_JWT_SECRET);
	vec_foreach (const char *, name, &in->api.backend_secrets)
		immutable_warn(in, KIND_SECRET, name);
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (!m->copied && !m->kaniko)
			immutable_warn(in, m->kind, m->name);
}

static const struct json *recorded(const struct inputs *in, const char *member)
{
	return json_path(in->world->root, "status", "volumes", member, NULL);
}

void volumes_need(const struct inputs *in, struct needs *n)
{
	if (recorded(in, "changedAt"))
		deployment_need_all_pods(in->world, n);
}

/* Readers of the status cannot read the salt, so they cannot test a guessed password. */
static const char *contents_hash(struct arena *a, const struct json *object, const char *salt)
{
	const struct json *contents = json_format(
		a, "[%s,%j,%j]", salt, json_get(object, "data"), json_get(object, "binaryData"));

	return arena_dupn(a, json_sha256(a, contents), HASH_DIGITS);
}

/* An object of the operator keeps its hash while the plan does not write it. */
static void source_add(const struct plan *p, const struct inputs *in, enum kind kind,
	const char *name, struct json *hashes)
{
	struct arena *a = p->arena;

	if (!name)
		return;
	const char *key = arena_printf(a, "%s/%s", kind_info(kind)->kind, name);
	const struct plan_apply *copy = plan_apply_find(p, kind, name);
	const struct object *read = world_find(in->world, kind, in->ns, name);

	if (copy)
		json_set_str(a, hashes, key, contents_hash(a, copy->body, copy->salt));
	else if (read && !str_eq(meta_label(read->json, LABEL_PART_OF), PART_OF))
		json_set_str(a, hashes, key, contents_hash(a, read->json, meta_uid(read->json)));
	else
		json_set_str(a, hashes, key, json_get_str(recorded(in, "hashes"), key));
}

/* Old pods keep their volumes until the rollout ends, and stay if the edit is undone. */
static struct json *volumes_hash(const struct plan *p, const struct inputs *in, bool rolled_out)
{
	const struct plan_apply *wanted = plan_apply_find(p, KIND_DEPLOYMENT, in->name);
	const struct json *deployment =
		wanted ? wanted->body : world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);
	const struct json *kept = rolled_out ? NULL : recorded(in, "hashes");
	struct json *hashes = kept ? json_dup(p->arena, kept) : json_object(p->arena);

	json_foreach (v, json_path(deployment, "spec", "template", "spec", "volumes", NULL)) {
		source_add(p, in, KIND_SECRET, json_get_str(json_get(v, "secret"), "secretName"),
			hashes);
		source_add(p, in, KIND_CONFIG_MAP, json_get_str(json_get(v, "configMap"), "name"),
			hashes);
		json_foreach (source, json_path(v, "projected", "sources", NULL))
			source_add(p, in, KIND_SECRET,
				json_get_str(json_get(source, "secret"), "name"), hashes);
	}
	return hashes;
}

/* A volume that is new comes with new pods. */
static bool contents_have_changed(const struct inputs *in, const struct json *hashes)
{
	json_foreach (before, recorded(in, "hashes")) {
		const struct json *now = json_get(hashes, json_key(before));

		if (now && !json_equal(before, now))
			return true;
	}
	return false;
}

/* When the contents changed; 0: all pods have the present ones. */
static int64_t pending_since_s(
	const struct plan *p, const struct inputs *in, const struct json *hashes)
{
	const struct world *w = in->world;
	int64_t since_s;

	/* Times are in seconds, and the pods of this rollout have to count as newer. */
	if (contents_have_changed(in, hashes))
		return rollout_is_starting(p) ? w->now_s - 1 : w->now_s;
	if (clock_parse(json_str(recorded(in, "changedAt")), &since_s) &&
		w->now_s < since_s + SYNC_S && !deployment_pods_are_newer(w, since_s))
		return since_s;
	return 0;
}

static struct check sync_check(const struct inputs *in, int64_t since_s)
{
	struct arena *a = in->arena;
	const struct check c = check_progressing(a, CHECK_LIVE, REASON_VOLUMES_SYNCING,
		"a mounted Secret or ConfigMap has changed, and pods may use its old contents until %s; "
		"to be done sooner, replace the pods that were created until %s: kubectl rollout restart deployment -n %s %s",
		clock_rfc3339(a, (since_s + SYNC_S) * 1000), clock_rfc3339(a, since_s * 1000),
		in->ns, in->name);

	/* Only the next reconcile lists the pods. */
	return check_again(c, recorded(in, "changedAt") ? since_s + SYNC_S - in->world->now_s : 1);
}

void volumes_record(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct arena *a = p->arena;
	const struct json *hashes = volumes_hash(p, in, rolled_out);
	const int64_t since_s = pending_since_s(p, in, hashes);

	if (json_len(hashes) > 0)
		json_set(a, p->status, "volumes",
			json_prune(json_format(a, "{'hashes':%j,'changedAt':%s}", hashes,
				since_s ? clock_rfc3339(a, since_s * 1000) : NULL)));
	if (since_s)
		plan_check(p, sync_check(in, since_s));
}
