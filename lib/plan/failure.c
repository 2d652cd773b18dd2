#include "lib/plan/failure.h"

#include <string.h>

#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* A policy's message is free text, so it does not reliably show whether a label is missing. */
#define LABEL_REMEDY                                                                               \
	"; if it demands a label, set that on this resource and list its key in config.inheritedLabels"

enum {
	MAX_MESSAGE = 1000,
	MAX_LOG = 8 * 1024,
};

char *failure_plain(struct arena *a, const char *text)
{
	struct str s;

	str_init(&s, a, MAX_LOG);
	for (const char *p = text; *p; p++) {
		if (p[0] == '\033' && p[1] == '[') {
			/* Skip an ANSI escape sequence, up to its final letter. */
			p += 2 + strcspn(p + 2, "ABCDEFGHJKSTfmnsu");
			if (*p == '\0')
				break;
		} else if (*p == '\n' || (unsigned char)*p >= ' ') {
			str_addc(&s, *p);
		}
	}
	return s.ptr;
}

const char *failure_tail(struct arena *a, const char *text)
{
	size_t n = strlen(text);
	const char *from = text;
	const char *line;

	while (n > 0 && text[n - 1] == '\n')
		n--;
	if (n > MAX_MESSAGE) {
		from = text + n - MAX_MESSAGE;
		/* Begin at the start of a line if possible, and never inside a UTF-8 character. */
		line = memchr(from, '\n', MAX_MESSAGE - 1);
		if (line)
			from = line + 1;
		while (((unsigned char)*from & 0xc0) == 0x80)
			from++;
	}
	return arena_dupn(a, from, (size_t)(text + n - from));
}

/* Returns the text after the marker, or the whole text if it has no marker. */
static const char *text_after(const char *text, const char *marker)
{
	const char *at = strstr(text, marker);

	return at ? at + strlen(marker) : text;
}

static const char *first_sentence(struct arena *a, const char *text)
{
	const char *end = strstr(text, ". ");

	return arena_printf(
		a, "%.*s", end && end - text < MAX_MESSAGE ? (int)(end - text) : MAX_MESSAGE, text);
}

static const char *member_text(const struct json *object, const char *key)
{
	const char *text = json_get_str(object, key);

	return text ? text : "";
}

/* ---- refused writes ---- */

bool failure_is_webhooks(const char *text)
{
	return strstr(text, "failed calling webhook") != NULL;
}

/* Names the settings that size the pods of a gateway, of a TargetEndpoint or of a build. */
static const char *limit_range_remedy(enum kind kind)
{
	if (kind == KIND_API)
		return "change the LimitRange, or set spec.resources.limits.cpu, limits.memory or requests of the API (for a sidecar, spec.deploy of its TargetEndpoint)";
	if (kind == KIND_SHARED_GATEWAY)
		return "change the LimitRange, or set spec.resources.limits.cpu, limits.memory or requests of the SharedGateway";
	if (kind == KIND_TARGET_ENDPOINT)
		return "change the LimitRange, or set spec.deploy.cpuLimit, memoryLimit, requestCPU or reqMemory of the TargetEndpoint";
	return "change the LimitRange, or set buildLimitCPU, buildLimitMemory, buildRequestCPU or buildRequestMemory of ConfigMap controller-config";
}

static const char *refusal_remedy(const char *text, enum kind kind)
{
	const struct {
		const char *symptom; /* a part of the error text; the first match wins */
		const char *remedy;
	} remedies[] = {
		{ "failed calling webhook", "repair that webhook, or delete its configuration" },
		{ "security context constraint",
			"set clusterAssignsUserIds to \"true\" in ConfigMap controller-config" },
		{ "PodSecurity",
			"set spec.deploy.restricted of its TargetEndpoints, or label the namespace pod-security.kubernetes.io/enforce=baseline" },
		{ "quota", "raise the quota or delete something that counts against it" },
		{ "usage per ", limit_range_remedy(kind) },
		{ "limit to request ratio per ", limit_range_remedy(kind) },
		{ "range is full",
			"the cluster has no node ports or addresses left: choose operatorMode ingress, or let APIs share a gateway" },
		{ "Too long",
			"a ConfigMap or Secret holds 1 MiB: compress the document with gzip, or split the API" },
		{ "serviceaccount \"", "create that ServiceAccount in this namespace" },
		{ "\" cannot ",
			"apply deploy/controller-artifacts, which has the permissions of the operator" },
		{ "admission webhook", "permit it in the policy of that webhook" LABEL_REMEDY },
		{ "AdmissionPolicy", "permit it in that policy" LABEL_REMEDY },
		{ "typed patch object", "correct that field in spec.placement" },
		{ "metadata.annotations: ",
			"correct that annotation, for example in spec.service.annotations" },
		{ "when `immutable` is set", "delete it, and the operator creates it again" },
		{ "may not change once set",
			"undo the edit, or delete the Service, and the operator creates it again with a new address" },
		{ "field is immutable", "delete it, and the operator creates it again" },
		{ " is invalid: ", "correct the setting that this value comes from" },
	};

	for (size_t i = 0; i < ARRAY_LEN(remedies); i++)
		if (strstr(text, remedies[i].symptom))
			return remedies[i].remedy;
	return "correct the cause that the message names";
}

const char *failure_of_refusal(struct arena *a, const char *text, enum kind kind)
{
	static const char *const markers[] = { "from the API server: ", "Error creating: ",
		" is forbidden: ", "Internal error occurred: " };

	for (size_t i = 0; i < ARRAY_LEN(markers); i++)
		text = text_after(text, markers[i]);
	return arena_printf(
		a, "%.*s; %s", MAX_MESSAGE, failure_plain(a, text), refusal_remedy(text, kind));
}

const char *failure_of_refused_pod(struct arena *a, const char *text, struct ref owner)
{
	const char *stem = arena_printf(a, "%s-", owner.name);
	struct str s;

	str_init(&s, a, MAX_LOG);
	for (const char *hit; (hit = strstr(text, stem));) {
		const char *suffix = hit + strlen(stem);
		/* Remove the random suffix of a pod's name, so that the message is the same for
		 * each attempt. Kubernetes generates suffixes from these characters. */
		const size_t n = strspn(suffix, "bcdfghjklmnpqrstvwxz2456789-");
		const bool is_generated = n >= 5;

		if (is_generated) {
			/* Drop the hyphen too: "store-5d9f7b-x2k4q" becomes "store". */
			str_addn(&s, text, (size_t)(suffix - text) - 1);
			text = suffix + n;
		} else {
			str_addn(&s, text, (size_t)(suffix - text));
			text = suffix;
		}
	}
	str_add(&s, text);
	return failure_of_refusal(a, s.ptr, owner.kind);
}

/* ---- pods ---- */

const char *failure_last_event(const struct world_list *events)
{
	const struct json *last = NULL;

	if (!events)
		return NULL;
	vec_foreach (const struct object *, e, &events->items)
		if (!last || strcmp(member_text(e->json, "lastTimestamp"),
				     member_text(last, "lastTimestamp")) > 0)
			last = e->json;
	return json_get_str(last, "message");
}

/* Explains why a container has exited. `end` is lastState.terminated of its status. */
static const char *crash_message(
	struct arena *a, struct ref pod, const char *container, const struct json *end)
{
	const char *output = text_after(member_text(end, "message"), GATEWAY_START_LINE);
	const char *log = failure_tail(a, failure_plain(a, output));
	const char *remedy =
		arena_printf(a, "see kubectl logs -n %s %s -c %s", pod.ns, pod.name, container);

	if (str_eq(json_get_str(end, "reason"), "OOMKilled"))
		return arena_printf(a,
			"container %s ran out of memory (OOMKilled); raise its memory limit",
			container);
	if (strcasestr(log, "address already in use"))
		remedy =
			"two containers of the pod listen on one port: change the sidecar's port, or use mode privateJet";
	return arena_printf(a, "container %s exits with code %lld%s%s; %s", container,
		(long long)json_get_int(end, "exitCode", 0), *log ? ": " : "", log, remedy);
}

static struct failure container_failure(
	struct arena *a, const struct json *pod, const struct json *status)
{
	const struct json *waiting = json_path(status, "state", "waiting", NULL);
	const struct json *end = json_path(status, "lastState", "terminated", NULL);
	const char *name = member_text(status, "name");
	const char *reason = member_text(waiting, "reason");
	const char *waiting_message = failure_tail(a, member_text(waiting, "message"));

	if (json_get_bool(status, "ready", false))
		return (struct failure){ 0 };
	/* Match both ErrImagePull and ImagePullBackOff, because the kubelet alternates between
	 * them. */
	if (strstr(reason, "Image"))
		return (struct failure){ REASON_IMAGE_PULL_FAILED,
			arena_printf(a,
				"the image cannot be pulled: %s; check its name, and imagePullSecretNames in ConfigMap docker-registry-config",
				text_after(
					text_after(waiting_message, "ErrImagePull: "), " desc = ")),
			name, 0 };
	if (strstr(reason, "Error"))
		return (struct failure){ REASON_CONTAINER_FAILED,
			arena_printf(a,
				"container %s cannot start: %s; correct its image or what it mounts",
				name, waiting_message),
			name, 0 };
	if (end)
		return (struct failure){ REASON_CONTAINER_FAILED,
			crash_message(a, ref_of(pod), name, end), name,
			(int)json_get_int(end, "exitCode", 0) };
	return (struct failure){ 0 };
}

struct failure failure_of_pod(
	struct arena *a, const struct json *pod, const struct world_list *events)
{
	static const char *const lists[] = { "initContainerStatuses", "containerStatuses" };
	const struct json *scheduled = status_condition(pod, "PodScheduled");
	const char *warning = failure_last_event(events);

	if (str_eq(json_get_str(scheduled, "status"), "False"))
		return (struct failure){ REASON_UNSCHEDULABLE,
			arena_printf(a,
				"no node takes the pod: %s; add nodes, or change its resources or placement",
				first_sentence(a, member_text(scheduled, "message"))),
			NULL, 0 };
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (status, json_path(pod, "status", lists[i], NULL)) {
			const struct failure f = container_failure(a, pod, status);

			if (f.reason)
				return f;
		}
	if (!warning)
		return (struct failure){ 0 };
	return (struct failure){ REASON_CONTAINER_FAILED,
		arena_printf(a,
			"the pod does not become ready: %.*s; %ssee kubectl describe pod -n %s %s",
			MAX_MESSAGE, warning,
			strstr(warning, "probe failed: dial tcp")
				? "check targetPort of the TargetEndpoint, or "
				: "",
			ref_of(pod).ns, ref_of(pod).name),
		NULL, 0 };
}
