/* status.volumes stores a hash of each mounted object. When a hash changes, the time is stored as
 * changedAt, and the pods are "refreshed": an annotation makes the kubelet update their files
 * early. Each pod's "report" then shows which files it has loaded. A pod without a report is
 * assumed to be current after REFRESH_CERTAIN_S. changedAt is removed once all pods are current. */
#include "api-svc/rollout/volume_sync.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/pod.h"
#include "api-svc/rollout/loaded_files.h"
#include "api-svc/rollout/refresh.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/stage/reports.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/json/merge.h"
#include "lib/plan/conditions.h"
#include "lib/plan/memo.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	HASH_DIGITS = 16,
};

/* Warns of an immutable object. The kubelet stops watching it, and gives its cached contents to new
 * pods, too. */
static void immutable_warn(struct inputs *in, enum kind kind, const char *name)
{
	if (name && json_get_bool(world_get(in->world, kind, in->ns, name), "immutable", false))
		finding_add(&in->findings, FINDING_ADJUSTED,
			arena_printf(in->arena, "%s \"%s\"", kind_info(kind)->kind, name),
			"is immutable, so pods would not get a replacement of the same name; create it again without immutable (docs/concepts/readiness.md)");
}

void volumes_read(struct inputs *in)
{
	immutable_warn(in, KIND_SECRET, in->api.tls_secret);
	vec_foreach (const struct host_certificate *, c, &in->host_certificates)
		immutable_warn(in, KIND_SECRET, c->secret);
	immutable_warn(in, KIND_SECRET, CLIENT_TRUST_SECRET);
	immutable_warn(in, KIND_SECRET, BACKEND_JWT_SECRET);
	vec_foreach (const char *, name, &in->api.backend_secrets)
		immutable_warn(in, KIND_SECRET, name);
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (!m->copied && !m->kaniko)
			immutable_warn(in, m->kind, m->name);
}

static const struct json *volumes_status(const struct inputs *in, const char *member)
{
	return json_path(in->world->root, "status", "volumes", member, NULL);
}

void volumes_need(const struct inputs *in, struct needs *n)
{
	if (volumes_status(in, "changedAt"))
		reports_need(in, n);
}

/* Returns a salted hash. Readers of the status cannot read the salt, so they cannot test a guessed
 * password. */
static const char *contents_hash(struct arena *a, const struct json *object, const char *salt)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct json *data = json_get(object, "data");
	const struct json *binary = json_get(object, "binaryData");
	struct json *contents = json_format(scratch, "[%s]", salt);

	/* Running pods get blocks from the portal itself, so they need no refresh for them. */
	if (json_get(data, PORTAL_BLOCKS_FILE))
		data = json_merge_patch(a, data, json_format(a, "{'" PORTAL_BLOCKS_FILE "':null}"));
	/* json_format would print and parse these, and they may have a megabyte. */
	json_add(contents, data ? json_dup(scratch, data) : json_null(scratch));
	json_add(contents, binary ? json_dup(scratch, binary) : json_null(scratch));
	return arena_dupn(a, json_sha256(scratch, contents), HASH_DIGITS);
}

/* Adds the hash of a mounted object. If the operator owns the object and this reconcile does not
 * write it, the hash from the status is reused. */
static void source_add(const struct plan *p, const struct inputs *in, enum kind kind,
	const char *name, struct json *hashes)
{
	struct arena *a = p->arena;

	if (!name)
		return;
	const char *key = arena_printf(a, "%s/%s", kind_info(kind)->kind, name);
	const struct plan_apply *planned = plan_apply_find(p, kind, name);
	const struct object *read = world_find(in->world, kind, in->ns, name);

	if (planned)
		json_set_str(a, hashes, key, contents_hash(a, planned->body, planned->salt));
	else if (read && !str_eq(meta_label(read->json, LABEL_PART_OF), PART_OF))
		json_set_str(a, hashes, key,
			memo_call(in->world->memo, a, contents_hash, read->json,
				meta_uid(read->json)));
	else
		json_set_str(a, hashes, key, json_get_str(volumes_status(in, "hashes"), key));
}

/* Adds the Secrets that reach a member's pods through the packs of a SharedGateway. */
static void member_sources_add(const struct plan *p, const struct inputs *in, struct json *hashes)
{
	const struct vec copies = credentials_recorded(in->world);

	source_add(p, in, KIND_SECRET, names_deny_lists(p->arena, in->name), hashes);
	vec_foreach (const char *, security, &copies)
		source_add(p, in, KIND_SECRET, names_credentials(p->arena, in->name, security),
			hashes);
}

/* Hashes all mounted objects. The hashes of objects that are no longer mounted are kept until the
 * rollout ends, because the old pods still use those objects. */
static struct json *volumes_hash(const struct plan *p, const struct inputs *in, bool rolled_out)
{
	const struct plan_apply *wanted = plan_apply_find(p, KIND_DEPLOYMENT, in->name);
	const struct json *deployment =
		wanted ? wanted->body : world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);
	const struct json *kept = rolled_out ? NULL : volumes_status(in, "hashes");
	struct json *hashes = kept ? json_dup(p->arena, kept) : json_object(p->arena);

	json_foreach (v, json_path(deployment, "spec", "template", "spec", "volumes", NULL)) {
		if (str_eq(json_get_str(v, "name"), POD_STAGE_VOLUME))
			continue;
		source_add(p, in, KIND_SECRET, json_get_str(json_get(v, "secret"), "secretName"),
			hashes);
		source_add(p, in, KIND_CONFIG_MAP, json_get_str(json_get(v, "configMap"), "name"),
			hashes);
		if (in->is_shared_gateway && !str_eq(json_get_str(v, "name"), POD_HOSTS_VOLUME))
			continue; /* each member awaits its own files in the packs */
		json_foreach (source, json_path(v, "projected", "sources", NULL))
			source_add(p, in, KIND_SECRET,
				json_get_str(json_get(source, "secret"), "name"), hashes);
	}
	if (in->is_shared_gateway && in->conf.backend_jwt)
		source_add(p, in, KIND_SECRET, BACKEND_JWT_SECRET, hashes);
	if (in->gateways.shared.n > 0)
		member_sources_add(p, in, hashes);
	return hashes;
}

/* Returns whether a known volume has new contents. A new volume does not count, because it comes
 * with new pods. */
static bool contents_have_changed(const struct inputs *in, const struct json *hashes)
{
	/* After a restore, the status does not show which contents the running pods have. */
	if (json_len(hashes) > 0 && !volumes_status(in, "hashes"))
		return object_is_orphan(world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name));
	json_foreach (before, volumes_status(in, "hashes")) {
		const struct json *now = json_get(hashes, json_key(before));

		if (now && !json_equal(before, now))
			return true;
	}
	return false;
}

/* Waits for the kubelet's periodic sync, for pods that cannot be asked. */
static struct check timer_check(const struct inputs *in, const struct report *r, int64_t since_s)
{
	const int64_t until_s = since_s + REFRESH_CERTAIN_S;
	struct arena *a = in->arena;

	if (in->world->now_s >= until_s)
		return CHECK_NONE;
	return check_again(
		check_progressing(a, CHECK_LIVE, REASON_VOLUMES_SYNCING,
			"a mounted Secret or ConfigMap has changed, and pods that cannot be asked may use its old contents until %s; "
			"to be done sooner, replace the pods that were created until %s: kubectl rollout restart deployment -n %s %s",
			clock_rfc3339(a, until_s * 1000), clock_rfc3339(a, since_s * 1000), in->ns,
			r->is_shared ? meta_label(r->pod, LABEL_SHARED_GATEWAY) : in->name),
		until_s - in->world->now_s);
}

static struct check loading_check(const struct inputs *in, int64_t since_s)
{
	return refresh_poll(in->world,
		check_progressing(in->arena, CHECK_LIVE, REASON_VOLUMES_SYNCING,
			"a mounted Secret or ConfigMap has changed, and the gateway's pods are loading it"),
		since_s);
}

/* Returns CHECK_NONE if the pod reports the current files. A stale file counts as progress until
 * REFRESH_CERTAIN_S have passed, and then as a failure. */
static struct check report_check(
	const struct plan *p, const struct inputs *in, const struct report *r, int64_t since_s)
{
	const char *stale = loaded_files_find_stale(p, in, r);

	if (!stale)
		return CHECK_NONE;
	if (in->world->now_s < since_s + REFRESH_CERTAIN_S)
		return loading_check(in, since_s);
	return check_again(
		check_failed(in->arena, CHECK_LIVE, REASON_VOLUMES_SYNCING, PATIENCE_NONE,
			"pod %s has not loaded the new contents of %.300s; see kubectl logs -n %s %s",
			r->name, stale, in->ns, r->name),
		PLAN_POLL_S);
}

static bool pod_is_newer(const struct json *pod, int64_t than_s)
{
	int64_t created_s;

	return clock_parse(json_str(json_path(pod, "metadata", "creationTimestamp", NULL)),
		       &created_s) &&
	       created_s > than_s;
}

/* Returns CHECK_NONE if the pod uses the contents that changed at since_s. */
static struct check pod_check(
	const struct plan *p, const struct inputs *in, const struct report *r, int64_t since_s)
{
	struct check timer;

	if (r->body && r->is_ready)
		return report_check(p, in, r, since_s);
	/* Without a usable report, assume that a pod has the new contents if it was created after
	 * the change, or once the kubelet's periodic sync must have run. */
	timer = pod_is_newer(r->pod, since_s) ? CHECK_NONE : timer_check(in, r, since_s);
	if (!timer.type)
		return timer;
	if (!r->secret) /* a pod with its settings in the template cannot report */
		return timer;
	if (r->error) /* ask again, in case it responds before the timer ends */
		return refresh_poll(in->world, timer, since_s);
	return loading_check(in, since_s);
}

/* Refreshes and awaits stale pods. Returns false once all pods use the present contents. */
static bool pods_await(
	struct plan *p, const struct inputs *in, const struct json *hashes, int64_t since_s)
{
	const struct vec reports = reports_read(in->world);
	bool is_pending = false;

	/* Wait for the next reconcile, which also lists the pods that are created meanwhile. */
	if (contents_have_changed(in, hashes)) {
		plan_check(p, loading_check(in, since_s));
		is_pending = true;
	}
	vec_foreach (const struct report *, r, &reports) {
		const struct check c = pod_check(p, in, r, since_s);

		if (!c.type)
			continue;
		refresh_pod(p, r, json_sha256(p->arena, hashes), since_s);
		if (r->secret && !r->is_ready)
			continue; /* an unready pod gets no requests, and may never start */
		plan_check(p, c);
		is_pending = true;
	}
	return is_pending;
}

/* Returns when the contents changed, or 0 if all pods are known to have the current ones. */
static int64_t changed_at_s(
	const struct plan *p, const struct inputs *in, const struct json *hashes)
{
	int64_t since_s;

	/* Subtract a second, so that the pods of this rollout count as newer. */
	if (contents_have_changed(in, hashes))
		return rollout_is_starting(p) ? in->world->now_s - 1 : in->world->now_s;
	return clock_parse(json_str(volumes_status(in, "changedAt")), &since_s) ? since_s : 0;
}

void volumes_record(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct arena *a = p->arena;
	const struct json *hashes = volumes_hash(p, in, rolled_out);
	const int64_t since_s = changed_at_s(p, in, hashes);
	const bool is_pending = since_s && pods_await(p, in, hashes, since_s);

	if (json_len(hashes) > 0)
		json_set(a, p->status, "volumes",
			json_prune(json_format(a, "{'hashes':%j,'changedAt':%s}", hashes,
				is_pending ? clock_rfc3339(a, since_s * 1000) : NULL)));
}
