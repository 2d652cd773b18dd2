#include "api-svc/follow/source.h"

#include "api-svc/workload/metrics.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_OPENAPI "apim.wso2.com/openapi"

enum {
	MAX_PATH = 256,
};

/* Returns a failure with a grace period, because a Service and its pods may be applied after their
 * API. */
static struct check source_failure(
	const struct world *w, const struct source *s, const char *reason, const char *text)
{
	return check_failed(w->arena, COND_DOCUMENT_FETCHED, reason, PATIENCE_LATE,
		"Service \"%s\" %s", s->name, text);
}

/* Parses ":8000/openapi.json", or just "/openapi.json" if the Service has a single port. */
static bool annotation_parse(const char *text, const struct json *ports, struct source *ret)
{
	char *end = NULL;
	const int64_t number = *text == ':' ? strtoll(text + 1, &end, 10) : 0;

	ret->path = end ? end : text;
	json_foreach (port, ports)
		if (end ? json_get_int(port, "port", 0) == number : json_len(ports) == 1) {
			ret->port = json_get_int(port, "port", 0);
			ret->target_port = json_get(port, "targetPort");
		}
	return ret->port > 0 && *ret->path == '/' && strlen(ret->path) <= MAX_PATH &&
	       span_is_printable(span_of(ret->path));
}

struct check source_read(const struct world *w, const char *name, struct source *ret)
{
	const struct json *service = world_get(w, KIND_SERVICE, w->root_ref.ns, name);
	const char *text = meta_annotation(service, ANNOTATION_OPENAPI);
	struct arena *a = w->arena;

	*ret = (struct source){ .name = name };
	if (!service)
		return source_failure(w, ret, REASON_SERVICE_NOT_FOUND,
			"not found; create it, or correct spec.definition.fromService");
	if (!text)
		return source_failure(w, ret, REASON_INVALID_SERVICE,
			"offers no document; give it the annotation " ANNOTATION_OPENAPI
			" with a path such as /openapi.json");
	if (!annotation_parse(text, json_path(service, "spec", "ports", NULL), ret))
		return source_failure(w, ret, REASON_INVALID_SERVICE,
			arena_printf(a,
				"has the annotation " ANNOTATION_OPENAPI
				" \"%.100s\"; write a path such as /openapi.json, or with "
				"several ports one of them and the path, such as :8000/openapi.json",
				text));
	json_foreach (label, json_path(service, "spec", "selector", NULL))
		if (json_key(label) && json_str(label))
			ret->selector =
				arena_printf(a, "%s%s%s=%s", ret->selector ? ret->selector : "",
					ret->selector ? "," : "", json_key(label), json_str(label));
	if (!ret->selector)
		return source_failure(w, ret, REASON_INVALID_SERVICE,
			"has no selector, and only its own pods are asked; add one, or put the document into a ConfigMap");
	return CHECK_NONE;
}

/* Identifies a pod's revision by its owner and controller-revision-hash. A Deployment has a
 * ReplicaSet for each revision. StatefulSets and DaemonSets set the label. */
static const char *pod_revision(struct arena *a, const struct json *pod)
{
	const struct json *first = json_first(json_path(pod, "spec", "containers", NULL));
	const char *owner = json_get_str(meta_controller(pod), "uid");

	return json_text(a, json_format(a, "[%s,%s]", owner ? owner : json_get_str(first, "image"),
				    meta_label(pod, "controller-revision-hash")));
}

/* Resolves the Service's targetPort for a pod. Returns 0 if the pod has no port of that name. */
static int64_t pod_port(const struct json *pod, const struct source *s)
{
	static const char *const lists[] = { "containers", "initContainers" };
	int64_t number;

	if (!json_is_str(s->target_port))
		return json_int(s->target_port, &number) ? number : s->port;
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (container, json_path(pod, "spec", lists[i], NULL)) {
			/* An init container that keeps running is a sidecar. */
			if (i > 0 && !str_eq(json_get_str(container, "restartPolicy"), "Always"))
				continue;
			json_foreach (port, json_get(container, "ports"))
				if (str_eq(json_get_str(port, "name"), json_str(s->target_port)))
					return json_get_int(port, "containerPort", 0);
		}
	return 0;
}

struct check source_choose_pod(const struct world *w, struct source *s)
{
	const struct vec ready = pods_ready(w, s->selector);
	struct vec pods = { 0 };
	const struct json *chosen;

	/* Kubernetes sends no calls to a pod without the port, such as a worker with the same
	 * labels. */
	vec_foreach (void *, pod, &ready)
		if (pod_port(pod, s) != 0)
			vec_add(w->arena, &pods, pod);
	if (pods.n == 0 && ready.n > 0)
		return source_failure(w, s, REASON_INVALID_SERVICE,
			arena_printf(w->arena,
				"has the targetPort \"%s\", which no ready pod has; correct it, or see kubectl get pods -n %s -l %s",
				json_str(s->target_port), w->root_ref.ns, s->selector));
	if (pods.n == 0)
		return source_failure(w, s, REASON_SERVICE_NOT_READY,
			arena_printf(w->arena, "has no ready pod; see kubectl get pods -n %s -l %s",
				w->root_ref.ns, s->selector));
	chosen = pods.at[(size_t)w->now_s % pods.n]; /* a retry may then reach another pod */
	s->revision = pod_revision(w->arena, chosen);
	vec_foreach (const struct json *, pod, &pods) {
		if (json_is_true(json_path(pod, "spec", "hostNetwork", NULL)))
			return source_failure(w, s, REASON_INVALID_SERVICE,
				"selects pods on the host's network, which are never asked; put the document into a ConfigMap");
		if (!str_eq(pod_revision(w->arena, pod), s->revision))
			return source_failure(w, s, REASON_MIXED_REVISIONS,
				"has ready pods of several revisions; its document is fetched when one remains. "
				"If it also selects workers, narrow its selector or use a named targetPort");
	}
	s->url = address_url(w->arena, json_get_str(json_get(chosen, "status"), "podIP"),
		(int)pod_port(chosen, s), s->path);
	return CHECK_NONE;
}
