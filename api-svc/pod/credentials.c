#include "api-svc/pod/credentials.h"

#include "api-svc/inputs/deleted_security.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/names.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/pod/pod.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/memo.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

enum {
	VERSION_DIGITS = 16,
};

/* The Security that a recorded child is a copy of; NULL: it is something else. */
static const char *copied(const struct world *w, const struct json *child)
{
	const char *prefix = names_credentials(w->arena, w->root_ref.name, "");
	const char *name = json_get_str(child, "name");

	if (kind_by_name(json_get_str(child, "kind")) != KIND_SECRET || !str_starts(name, prefix))
		return NULL;
	return name + strlen(prefix);
}

struct vec credentials_recorded(const struct world *w)
{
	/* A member's list also has the copies that its status has lost, as in a restore. */
	struct vec ret = deny_lists_credentials(
		w->arena, world_get(w, KIND_SECRET, w->root_ref.ns,
				  names_deny_lists(w->arena, w->root_ref.name)));

	json_foreach (c, json_path(w->root, "status", "children", NULL)) {
		const char *security = copied(w, c);

		if (security && !vec_has_str(&ret, security))
			vec_add(w->arena, &ret, (void *)(uintptr_t)security);
	}
	return ret;
}

/* Securities whose credentials the gateway mounts. */
static struct vec wanted(const struct inputs *in)
{
	struct vec ret = { 0 };

	for (size_t i = 0; i < in->n_securities && !in->no_credentials; i++)
		if (security_has_secrets(&in->securities[i]))
			vec_add(in->arena, &ret, (void *)(uintptr_t)in->securities[i].name);
	return ret;
}

void credentials_need(const struct inputs *in, struct needs *n)
{
	const struct world *w = in->world;
	struct vec copies = credentials_recorded(w);

	vec_foreach (const char *, security, &copies) {
		security_need_presence(in, n, security);
		if (security_is_deleted(in, security))
			need_kept_child(n, KIND_SECRET, in->ns,
				names_credentials(w->arena, in->name, security));
	}
}

/* Readers of a pod's report cannot read the uid, so they cannot test a guess. */
static const char *version_compute(
	struct arena *a, const struct json *policy_secret, const char *argument UNUSED)
{
	const struct json *salted = json_format(a, "[%s,%j]", meta_uid(policy_secret),
		json_path(policy_secret, "data", SECURITY_POLICY_KEY, NULL));

	return base64_encode(a, json_sha256(a, salted), VERSION_DIGITS);
}

const char *credentials_version(const struct inputs *in, const struct json *policy_secret)
{
	return memo_call(in->world->memo, in->arena, version_compute, policy_secret, NULL);
}

/* The copy of a deleted Security is closed. It is unchanged while only the policy is missing. */
static void copy(struct plan *p, const struct inputs *in, const char *security)
{
	struct arena *a = p->arena;
	const char *name = names_credentials(a, in->name, security);
	const bool is_deleted = security_is_deleted(in, security);
	const struct json *from = world_get(p->world, KIND_SECRET, in->ns,
		is_deleted ? name : security_policy_name(a, security));
	const struct json *policy = json_path(from, "data", SECURITY_POLICY_KEY, NULL);
	const char *closed =
		is_deleted ? deny_lists_close(a, json_str(policy), SECURITY_DELETED) : NULL;

	if (is_deleted)
		policy = closed ? json_string(a, closed) : NULL;
	if (!json_is_str(policy))
		return;
	struct json *secret = json_format(a,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque'}", name);
	struct json *data = json_sub(a, secret, "data");

	json_share_str(a, data, SECURITY_POLICY_KEY, policy); /* it may have a megabyte */
	json_set_str(a, data, CREDENTIALS_VERSION,
		is_deleted ? CREDENTIALS_CLOSED : credentials_version(in, from));
	plan_apply_secret(p, secret, from);
}

void credentials_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct vec used = wanted(in);
	struct vec copies = credentials_recorded(p->world);

	vec_foreach (const char *, security, &used)
		copy(p, in, security);
	vec_foreach (const char *, security, &copies) {
		if (vec_has_str(&used, security))
			continue;
		if (!rolled_out) {
			copy(p, in, security);
			continue;
		}
		plan_delete(p,
			(struct ref){ KIND_SECRET, in->ns,
				names_credentials(p->arena, in->name, security) },
			NULL);
		plan_requeue(p, 1); /* to drop the dependency on that Security */
	}
}

static struct json *copy_items(const struct inputs *in, const char *security)
{
	struct arena *a = in->arena;

	return json_format(a, "[{'key':%s,'path':%s},{'key':%s,'path':%s}]", SECURITY_POLICY_KEY,
		arena_printf(a, "%s.json", security), CREDENTIALS_VERSION,
		arena_printf(a, "%s.json.version", security));
}

/* The gateway reads them again when they change: Kubernetes renews mounted Secrets in place. */
void credentials_fill(const struct inputs *in, struct pod *pod)
{
	const struct vec used = wanted(in);
	struct arena *a = in->arena;
	struct json *sources = json_array(a);

	/* While a Security changes its type, both Secrets have its file. The later source wins. */
	json_add(sources, deny_lists_source(in));
	vec_foreach (const char *, security, &used)
		json_add(sources, json_format(a, "{'secret':{'name':%s,'items':%j}}",
					  names_credentials(a, in->name, security),
					  copy_items(in, security)));
	if (in->conf.backend_jwt)
		json_add(sources,
			json_format(a,
				"{'secret':{'name':%s,'items':[{'key':'tls.key','path':%s}]}}",
				BACKEND_JWT_SECRET, CREDENTIALS_SIGNING_KEY));
	if (json_len(sources) > 0)
		pod_mount(pod,
			json_format(a, "{'name':%s,'projected':{'defaultMode':%d,'sources':%j}}",
				POD_CREDENTIALS_VOLUME, 0440, sources),
			CREDENTIALS_FOLDER, NULL);
}
