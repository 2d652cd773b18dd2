#include "api-svc/pod/telemetry.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "lib/api/access/bus.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define BUS_USER "gateway"

const char *telemetry_secret_name(const struct inputs *in)
{
	return arena_printf(in->arena, "%s-usage", in->name);
}

/* Base64, as it stands there; NULL: not there. */
static const char *bus_entry(const struct inputs *in, const char *key)
{
	const struct json *secret =
		world_get(in->world, KIND_SECRET, in->world->system_ns, BUS_SECRET);

	return json_str(json_path(secret, "data", key, NULL));
}

static const char *password(const struct inputs *in)
{
	return bus_entry(in, BUS_USER);
}

static bool portal_wants_usage(const struct inputs *in)
{
	return in->conf.portal_usage &&
	       world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
}

/* For the portal alone, a missing password neither stops an API nor restarts its pods. */
static bool usage_is_on(const struct inputs *in)
{
	struct child recorded;

	return in->conf.usage ||
	       (portal_wants_usage(in) &&
		       (password(in) || world_child(in->world, KIND_SECRET,
						telemetry_secret_name(in), &recorded)));
}

void telemetry_need(const struct inputs *in, struct needs *n)
{
	if (in->conf.usage || portal_wants_usage(in))
		need_input(n, KIND_SECRET, in->world->system_ns, BUS_SECRET);
}

void telemetry_validate(struct inputs *in)
{
	if (in->conf.usage &&
		world_find(in->world, KIND_SECRET, in->world->system_ns, BUS_SECRET) &&
		!password(in))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECRET_NOT_FOUND,
			"Secret \"" BUS_SECRET "\" in namespace \"%s\" has no entry \"" BUS_USER
			"\"; ConfigMap \"apim-config\" enables usage events: apply deploy/controller-artifacts again, or set usageEvents to false",
			in->world->system_ns);
}

static const char *base64_text(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

const char *telemetry_bus_url(const struct inputs *in)
{
	return arena_printf(in->arena, "nats://nats.%s:4222", in->world->system_ns);
}

static struct json *login_entries(const struct inputs *in, const char *user, const char *encoded)
{
	const char *ca = bus_entry(in, BUS_CA);

	return json_prune(json_format(in->arena, "{'username':%s,'password':%s,'ca.crt':%s}",
		base64_text(in->arena, user), encoded, str_empty(ca) ? NULL : ca));
}

struct json *telemetry_bus_login(const struct inputs *in, const char *user)
{
	struct arena *a = in->arena;
	const char *key =
		data_entry(a, world_get(in->world, KIND_SECRET, in->world->system_ns, BUS_SECRET),
			BUS_GATEWAY_KEY, NULL);

	return key ? login_entries(in, user, base64_text(a, bus_derive(a, key, user))) : NULL;
}

static struct json *credentials(const struct inputs *in)
{
	struct json *own = telemetry_bus_login(in, bus_gateway_user(in->arena, in->ns));

	return own ? own : login_entries(in, BUS_USER, password(in));
}

void telemetry_apply(struct plan *p, const struct inputs *in)
{
	if (usage_is_on(in) && password(in))
		plan_apply(p,
			json_prune(json_format(p->arena,
				"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque',"
				"'data':%j}",
				telemetry_secret_name(in), credentials(in))),
			0);
}

void telemetry_delete_unused(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct child recorded;

	if (rolled_out && !usage_is_on(in) &&
		world_child(p->world, KIND_SECRET, telemetry_secret_name(in), &recorded))
		plan_delete(
			p, (struct ref){ KIND_SECRET, in->ns, telemetry_secret_name(in) }, NULL);
}

static void add_tracing(const struct inputs *in, struct pod *pod)
{
	const struct conf_tracing *t = &in->conf.tracing;

	pod_add_variable(pod, "OTEL_EXPORTER_OTLP_ENDPOINT", t->endpoint);
	pod_add_variable(pod, "OTEL_SERVICE_NAME", in->name);
	pod_add_variable(pod, "OTEL_RESOURCE_ATTRIBUTES",
		arena_printf(in->arena, "k8s.namespace.name=%s,k8s.deployment.name=%s", in->ns,
			in->name));
	pod_add_variable(pod, "OTEL_TRACES_SAMPLER", "parentbased_traceidratio");
	pod_add_variable(pod, "OTEL_TRACES_SAMPLER_ARG", t->ratio);
}

static void add_usage(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;

	pod_mount_secret(pod, "usage", telemetry_secret_name(in), false);
	pod_add_variable(pod, "GATEWAY_USAGE_URL", telemetry_bus_url(in));
	pod_add_variable(pod, "GATEWAY_USAGE_API", arena_printf(a, "%s/%s", in->ns, in->name));
	pod_add_variable(pod, "GATEWAY_USAGE_SECONDS",
		arena_printf(a, "%lld", (long long)in->conf.usage_seconds));
}

void telemetry_fill(const struct inputs *in, struct pod *pod)
{
	if (in->conf.tracing.endpoint)
		add_tracing(in, pod);
	if (usage_is_on(in))
		add_usage(in, pod);
}
