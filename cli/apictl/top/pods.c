#include "cli/apictl/top/pods.h"

#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/logs.h"
#include "lib/plan/members.h"

struct pod_reader {
	const char *name;
	struct log_source source;
	struct calls *calls;
	struct kube_log *log;
	bool reads_previous; /* reading the log from before a restart; the current one follows */
	bool is_listed;
};

/* Returns the status of the gateway's container, or NULL if it has never started. */
static const struct json *gateway_container(const struct json *pod)
{
	const char *name = NULL;

	json_foreach (c, json_path(pod, "spec", "containers", NULL))
		if (str_starts(json_get_str(c, "name"), GATEWAY_CONTAINER_PREFIX))
			name = json_get_str(c, "name");
	json_foreach (c, json_path(pod, "status", "containerStatuses", NULL))
		if (str_eq(json_get_str(c, "name"), name) &&
			(json_path(c, "state", "running", NULL) ||
				json_path(c, "state", "terminated", NULL) ||
				json_path(c, "lastState", "terminated", NULL)))
			return c;
	return NULL;
}

static bool line_add(void *reader, const char *text, size_t n, struct err *err)
{
	const struct pod_reader *r = reader;

	return calls_add_line(r->calls, &r->source, text, n, err);
}

static void reader_begin(const struct pods *p, const struct pod_reader *r)
{
	const enum kube_log_part current = p->follows ? KUBE_LOG_FOLLOW : KUBE_LOG_CURRENT;

	kube_log_read(r->log, r->reads_previous ? KUBE_LOG_PREVIOUS : current, p->since_s);
}

/* Starts reading a pod's log, or resumes if an earlier read has ended. Marks the reader as listed,
 * so that pods_refresh keeps it. */
static void pod_read(struct pods *p, const struct object *pod, const struct json *container)
{
	struct arena *a = p->cli->arena;
	struct pod_reader *r;

	vec_foreach (struct pod_reader *, known, &p->list)
		if (str_eq(known->name, pod->ref.name) && str_eq(known->source.ns, pod->ref.ns)) {
			known->is_listed = true;
			if (!kube_log_is_reading(known->log))
				reader_begin(p, known);
			return;
		}
	r = arena_alloc(a, sizeof(*r));
	r->name = arena_dup(a, pod->ref.name);
	r->source.ns = arena_dup(a, pod->ref.ns);
	if (!meta_label(pod->json, LABEL_SHARED_GATEWAY))
		r->source.api = arena_dup(a, meta_label(pod->json, LABEL_GATEWAY));
	r->calls = p->calls;
	r->log = kube_logs_add(p->logs, pod->ref, json_get_str(container, "name"), r);
	r->reads_previous = json_path(container, "lastState", "terminated", NULL) != NULL;
	r->is_listed = true;
	vec_add(a, &p->list, r);
	reader_begin(p, r);
}

/* Returns true for an evicted or finished pod. Such pods are skipped, because their logs may
 * already be deleted. */
static bool pod_has_ended(const struct json *pod)
{
	const char *phase = json_str(json_path(pod, "status", "phase", NULL));

	return str_eq(phase, "Failed") || str_eq(phase, "Succeeded");
}

static bool pods_list(
	const struct pods *p, struct arena *a, const char *labels, struct vec *ret, struct err *err)
{
	const struct kube_query query = { .kind = KIND_POD, .ns = p->target.ns, .labels = labels };
	struct vec found = { 0 };

	if (!p->cli->kube.list(p->cli->kube.self, a, &query, &found, err))
		return false;
	vec_foreach (struct object *, pod, &found)
		vec_add(a, ret, pod);
	return true;
}

static bool shared_pods_list(const struct pods *p, struct arena *a, const char *gateway,
	struct vec *ret, struct err *err)
{
	return pods_list(p, a, arena_printf(a, LABEL_SHARED_GATEWAY "=%s", gateway), ret, err);
}

/* Lists the API's own pods and those of its SharedGateways. The API is read each time, because it
 * may move. */
static bool api_pods_list(const struct pods *p, struct arena *a, struct vec *ret, struct err *err)
{
	struct object api = { .ref = p->target };
	struct vec gateways;

	if (!p->cli->kube.get(p->cli->kube.self, a, &api, 1, err))
		return false;
	gateways = members_gateways(a, api.json);
	vec_foreach (const char *, name, &gateways)
		if (!shared_pods_list(p, a, name, ret, err))
			return false;
	return pods_list(p, a,
		arena_printf(a, LABEL_GATEWAY "=%s,!" LABEL_SHARED_GATEWAY, p->target.name), ret,
		err);
}

static bool pods_find(const struct pods *p, struct arena *a, struct vec *ret, struct err *err)
{
	if (!p->target.name)
		return pods_list(p, a, LABEL_GATEWAY, ret, err);
	if (p->target.kind == KIND_SHARED_GATEWAY)
		return shared_pods_list(p, a, p->target.name, ret, err);
	return api_pods_list(p, a, ret, err);
}

bool pods_refresh(struct pods *p, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec found = { 0 };
	size_t kept = 0;

	if (!pods_find(p, a, &found, err))
		return false;
	if (!p->logs)
		p->logs = kube_logs_new(p->cli->client, line_add);
	vec_foreach (const struct object *, pod, &found)
		if (!pod_has_ended(pod->json) && gateway_container(pod->json))
			pod_read(p, pod, gateway_container(pod->json));
	vec_foreach (struct pod_reader *, r, &p->list) {
		if (r->is_listed)
			p->list.at[kept++] = r;
		else
			kube_log_stop(r->log);
		r->is_listed = false;
	}
	p->list.n = kept;
	return true;
}

bool pods_turn(struct pods *p, int timeout_ms)
{
	bool is_any_reading = false;

	kube_logs_turn(p->logs, timeout_ms);
	vec_foreach (struct pod_reader *, r, &p->list) {
		if (r->reads_previous && !kube_log_is_reading(r->log)) {
			r->reads_previous = false;
			reader_begin(p, r);
		}
		is_any_reading |= kube_log_is_reading(r->log);
	}
	return is_any_reading;
}

size_t pods_failed(const struct pods *p, struct err *err)
{
	size_t n = 0;

	vec_foreach (const struct pod_reader *, r, &p->list)
		if (kube_log_error(r->log) && n++ == 0) {
			*err = *kube_log_error(r->log);
			(void)err_wrap(err, "the log of pod \"%s\" cannot be read", r->name);
		}
	return n;
}
