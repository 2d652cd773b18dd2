#include "api-svc/pod/shutdown.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/variables.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

#define VARIABLE_ACCEPT "GATEWAY_PRE_STOP_SECONDS"
#define VARIABLE_DRAIN "GATEWAY_DRAIN_SECONDS"

enum {
	/* Extra time for the gateway to publish its last usage, and for sidecars to exit. */
	EXIT_S = 16,
	LOCAL_DELAY_S = 30,
};

/* Returns a variable's value from the API or an administrator's mount, or NULL if neither sets
 * it. */
static const char *variable_text(const struct inputs *in, const char *name)
{
	const char *text = NULL;

	vec_foreach (const struct api_env *, e, &in->api.env)
		if (str_eq(e->name, name))
			return e->value;
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (json_get(variables_of_mount(in, m), name))
			text = data_entry(in->arena, world_get(in->world, m->kind, m->ns, m->name),
				name, NULL);
	return text;
}

/* Parses a variable's value. Returns the gateway's default if the text is NULL or not a number. */
static int seconds_read(const char *name, const char *text)
{
	unsigned int seconds = 0;
	struct err ignored;

	return setting_read_number(name, text, &seconds, &ignored) ||
			       setting_read_number(name, NULL, &seconds, &ignored)
		       ? (int)seconds
		       : 0;
}

static int variable_seconds(const struct inputs *in, const char *name)
{
	return seconds_read(name, variable_text(in, name));
}

/* Returns how long a load balancer keeps sending connections to a terminating pod, or -1 if none is
 * known to. With externalTrafficPolicy Local, it does so until its health checks of the pod's node
 * have failed. */
static int64_t balancer_delay_s(const struct inputs *in)
{
	const bool is_local = in->conf.mode == OPERATOR_DEFAULT &&
			      !str_eq(in->api.service_type, "ClusterIP") &&
			      in->conf.keep_client_address;

	return in->conf.balancer_delay_s < 0 && is_local ? LOCAL_DELAY_S
							 : in->conf.balancer_delay_s;
}

struct shutdown shutdown_of(const struct inputs *in)
{
	struct shutdown s = { variable_seconds(in, VARIABLE_ACCEPT),
		variable_seconds(in, VARIABLE_DRAIN) };

	if (balancer_delay_s(in) >= 0 && !variable_text(in, VARIABLE_ACCEPT))
		s.accept_s = (int)balancer_delay_s(in);
	if (in->api.drain_s > 0 && !api_sets_variable(&in->api, VARIABLE_DRAIN))
		s.drain_s = (int)in->api.drain_s;
	return s;
}

int shutdown_awaited_s(const struct inputs *in)
{
	return shutdown_of(in).accept_s + seconds_read(VARIABLE_DRAIN, NULL) + EXIT_S;
}

void shutdown_read(struct inputs *in)
{
	if (in->api.drain_s > 0 && api_sets_variable(&in->api, VARIABLE_DRAIN))
		finding_add(&in->findings, FINDING_UNUSED, "spec.drainSeconds",
			"is ignored, because spec.environmentVariables sets " VARIABLE_DRAIN
			"; remove the variable");
}

static void variable_fill(const struct inputs *in, struct pod *pod, const char *name, int seconds)
{
	if (seconds != variable_seconds(in, name))
		pod_add_variable(pod, name, arena_printf(in->arena, "%d", seconds));
}

void shutdown_fill(const struct inputs *in, struct pod *pod)
{
	const struct shutdown s = shutdown_of(in);

	variable_fill(in, pod, VARIABLE_ACCEPT, s.accept_s);
	variable_fill(in, pod, VARIABLE_DRAIN, s.drain_s);
	json_set_int(in->arena, pod->spec, "terminationGracePeriodSeconds",
		s.accept_s + s.drain_s + EXIT_S);
}
