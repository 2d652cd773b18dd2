/* Reconciles an EventSubscriber. Each subscriber has its own NATS account (account.c). This file
 * creates the stream that mirrors the operator's events into that account, gives the subscriber a
 * Secret with the address and credentials, and writes the condition Ready. */
#include "bus-access/access.h"
#include "lib/api/access/binding.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/bus/topology.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/labels.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/denied.h"
#include "lib/svc/log.h"
#include "lib/svc/options.h"

enum {
	CONNECT_MS = 2000,
	/* Seconds allowed for the watcher to create a new subscriber's RoleBinding. */
	BINDING_S = 3,
};

/* ---- the stream ---- */

struct bus *admin_connect(
	const struct access *x, const char *user, const char *password, struct err *err)
{
	const struct bus_options options = { .url = x->options->nats_url,
		.user = user,
		.password = password,
		.name = BUS_ACCESS,
		.is_local = true };
	struct bus *b = bus_new(&options, err);

	if (b && bus_wait_connected(b, CONNECT_MS, err))
		return b;
	bus_free(b);
	return NULL;
}

static bool stream_ensure(const struct access *x, const struct account *c, struct err *err)
{
	AUTO(bus_auto) struct bus *b = admin_connect(x, c->admin, c->admin_password, err);

	return b && bus_ensure_mirror(b, c->stored, c->deliver, x->replicas, err);
}

bool subscriber_delete_stream(
	const struct access *x, const struct json *subscriber, struct err *err)
{
	const struct account c = account_of(x, subscriber);
	AUTO(bus_auto) struct bus *b = admin_connect(x, c.admin, c.admin_password, err);

	return b && bus_delete_stream(b, BUS_STREAM_EVENTS, err);
}

/* ---- the Secret ---- */

static struct json *secret_manifest(
	const struct access *x, const struct json *subscriber, const struct account *c)
{
	struct arena *a = x->arena;
	const struct kind_info *kind = kind_info(KIND_EVENT_SUBSCRIBER);
	const char *name = ref_of(subscriber).name;
	const char *scheme = x->requires_tls ? "tls" : "nats";

	return json_prune(json_format(a,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'namespace':%s,"
		"'labels':{'" LABEL_OWNER "':%s},"
		"'ownerReferences':[{'apiVersion':%s,'kind':%s,'name':%s,'uid':%s}]},"
		"'stringData':{'NATS_URL':%s,'NATS_EXTERNAL_URL':%s,'NATS_USER':%s,"
		"'NATS_PASSWORD':%s,'NATS_CA_PEM':%s}}",
		arena_printf(a, "%s-events", name),
		json_get_str(json_get(subscriber, "spec"), "secretNamespace"), name,
		kind->api_version, kind->kind, name, meta_uid(subscriber),
		arena_printf(a, "%s://nats.%s:4222", scheme, x->options->system_namespace),
		x->external_address ? arena_printf(a, "%s://%s", scheme, x->external_address)
				    : NULL,
		c->user, c->password, x->ca));
}

static bool secret_inherit_labels(
	const struct access *x, const struct json *subscriber, struct json *secret, struct err *err)
{
	const char *ns = x->options->system_namespace;
	struct object maps[] = {
		{ .ref = { KIND_CONFIG_MAP, ns, conf_object_name(CONF_CONTROLLER) } },
		{ .ref = { KIND_CONFIG_MAP, ns, CONF_STATUS } },
	};
	struct vec keys;

	if (json_len(json_path(subscriber, "metadata", "labels", NULL)) == 0)
		return true;
	if (!x->kube.get(x->kube.self, x->arena, maps, ARRAY_LEN(maps), err))
		return false;
	keys = conf_inherited_labels(x->arena, maps[0].json, maps[1].json);
	labels_inherit(x->arena, &keys, subscriber, secret);
	return true;
}

/* Creates or replaces the subscriber's Secret. We may not read Secrets in other namespaces, so its
 * uid and hash are recorded in `status`. */
static bool secret_ensure(const struct access *x, const struct json *manifest, struct json *status,
	const struct json **ret_created, struct err *err)
{
	struct arena *a = x->arena;
	const struct json *recorded = json_get(status, "secret");
	const char *hash = json_sha256(a, manifest);
	const struct ref ref = ref_of(manifest);

	/* Delete an outdated Secret, so that it is created again below. A conflict means that the
	 * Secret has another uid, so ours is already gone. */
	if (recorded && !str_eq(json_get_str(recorded, "hash"), hash)) {
		if (!x->kube.remove(x->kube.self, a, ref, json_get_str(recorded, "uid"), err) &&
			err->code != ERR_CONFLICT)
			return false;
		json_remove(status, "secret");
	}
	if (x->kube.create(x->kube.self, a, manifest, BUS_ACCESS, ret_created, err)) {
		json_set(a, status, "secret",
			json_format(a, "{'uid':%s,'hash':%s}", meta_uid(*ret_created), hash));
		return true;
	}
	if (denied_by_role(err))
		return err_set(err, ERR_DENIED,
			"namespace \"%s\" does not exist, or the operator lacks rights there; create it, or run: %s",
			ref.ns, binding_command(a, x->options->system_namespace, "nats", ref.ns));
	if (err->code != ERR_CONFLICT)
		return false;
	/* The Secret exists already. It counts as ours only if the status records it. */
	return json_get(status, "secret") ||
	       err_set(err, ERR_CONFLICT,
		       "%s already exists: delete it, or give the EventSubscriber another name",
		       ref_text(a, ref));
}

/* ---- the status ---- */

/* Starts a plan that only collects the subscriber's new status, and carries status.secret over. */
static struct plan *status_begin(const struct access *x, const struct json *subscriber)
{
	struct arena *a = x->arena;
	struct world *w = arena_alloc(a, sizeof(*w));
	struct plan *p;

	*w = (struct world){
		.arena = a, .root_ref = ref_of(subscriber), .root = subscriber, .now_s = x->now_s
	};
	p = plan_new(a, w);
	json_set(a, p->status, "secret",
		json_dup(a, json_path(subscriber, "status", "secret", NULL)));
	return p;
}

/* Writes the status. The replica that created the Secret writes unconditionally. The others use the
 * resourceVersion as a precondition, so that they cannot overwrite the Secret's uid and hash in
 * status.secret. */
static bool status_write(
	const struct access *x, const struct plan *p, bool has_created, struct err *err)
{
	const struct kind_info *kind = kind_info(KIND_EVENT_SUBSCRIBER);
	const struct world *w = p->world;
	const struct json *status = plan_status_json(p, NULL, NULL);
	struct kube_apply apply = { .manager = BUS_ACCESS, .force = true, .status = true };
	struct json *meta;

	if (json_equal(status, json_get(w->root, "status")))
		return true;
	log_info("subscriber reconciled", kv_str("name", w->root_ref.name),
		kv_str("result", plan_condition_get(p, COND_READY)->message));
	meta = json_format(x->arena, "{'name':%s,'uid':%s,'resourceVersion':%s}", w->root_ref.name,
		meta_uid(w->root), has_created ? NULL : meta_version(w->root));
	apply.body = json_format(x->arena, "{'apiVersion':%s,'kind':%s,'metadata':%j,'status':%j}",
		kind->api_version, kind->kind, json_prune(meta), status);
	return x->kube.apply(x->kube.self, x->arena, &apply, 1, err);
}

static bool subscriber_is_new(const struct access *x, const struct json *subscriber)
{
	const char *created = json_get_str(json_get(subscriber, "metadata"), "creationTimestamp");
	int64_t created_s;

	return created && clock_parse(created, &created_s) && x->now_s - created_s <= BINDING_S;
}

bool subscriber_reconcile(
	const struct access *x, const struct json *subscriber, const struct err *tls_failure)
{
	const struct account c = account_of(x, subscriber);
	struct json *secret = secret_manifest(x, subscriber, &c);
	struct plan *p = status_begin(x, subscriber);
	const struct json *created = NULL;
	struct err why = { .code = ERR_NONE };

	if (!stream_ensure(x, &c, &why))
		plan_check(p, check_failed(p->arena, COND_READY, "StreamUnavailable",
				      PATIENCE_ENDLESS, "%s", why.msg));
	else if (tls_failure)
		plan_check(p, check_failed(p->arena, COND_READY, REASON_INVALID_CONFIGURATION,
				      PATIENCE_ENDLESS, "%s", tls_failure->msg));
	else if (!secret_inherit_labels(x, subscriber, secret, &why) ||
		 !secret_ensure(x, secret, p->status, &created, &why))
		plan_check(p, check_failed(p->arena, COND_READY, "SecretNotCreated",
				      PATIENCE_ENDLESS, "%s", why.msg));
	else
		plan_check(p, check_ok(p->arena, COND_READY, "Granted",
				      "%s has the address, user and password",
				      ref_text(x->arena, ref_of(secret))));
	/* Retry without reporting a failure, because the RoleBinding may be about to appear. */
	if (why.code == ERR_DENIED && subscriber_is_new(x, subscriber))
		return false;
	if (status_write(x, p, created != NULL, &why))
		return str_eq(plan_condition_get(p, COND_READY)->status, "True");
	if (why.code != ERR_CONFLICT)
		log_error("status update failed", kv_str("err", why.msg));
	/* Delete the new Secret, because the next reconcile would not recognize it as ours without
	 * status.secret. */
	if (created &&
		!x->kube.remove(x->kube.self, x->arena, ref_of(secret), meta_uid(created), &why))
		log_error("cannot delete an untracked Secret", kv_str("err", why.msg));
	return false;
}
