#include "api-svc/inputs/gateways.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/membership.h"
#include "api-svc/names.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/host.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* A missing gateway does not stop the member's builds and edits, so that the gateway returns with
 * the present revision. */
static void wanted_check(struct inputs *in, const char *gateway)
{
	const struct object *o = world_find(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);

	if (!name_is_service(gateway) || str_eq(gateway, in->name))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.sharedGateway",
			"is \"%.100s\", expected a name other than the API's, with at most 63 lower-case letters, digits and \"-\"",
			gateway);
	else if (o && !o->json)
		inputs_problem(in, PROBLEM_TOLERATED, REASON_SHARED_GATEWAY_NOT_FOUND,
			"SharedGateway \"%s\" not found in namespace \"%s\"; create it, or remove spec.sharedGateway",
			gateway, in->ns);
}

void gateways_read(struct inputs *in)
{
	const struct json *status = json_get(in->world->root, "status");
	const struct json *service = inputs_own_child(in, KIND_SERVICE);
	const char *wanted = in->api.shared_gateway;

	in->gateways.has_own_pods = !wanted || inputs_own_child(in, KIND_DEPLOYMENT);
	if (in->is_shared_gateway)
		return;
	in->gateways.routed = service ? json_str(json_path(service, "spec", "selector",
						LABEL_SHARED_GATEWAY, NULL))
				      : json_get_str(status, STATUS_SHARED_GATEWAY);
	membership_read(in);
	if (wanted)
		wanted_check(in, wanted);
}

static const struct json *state_secret(const struct inputs *in, const char *gateway)
{
	const struct json *secret =
		world_get(in->world, KIND_SECRET, in->ns, names_gateway_state(in->arena, gateway));

	return kind_by_name(json_get_str(meta_controller(secret), "kind")) == KIND_SHARED_GATEWAY
		       ? secret
		       : NULL;
}

static void gateway_need(const struct inputs *in, const char *gateway, struct needs *n)
{
	const char *state = names_gateway_state(in->arena, gateway);

	need_child(n, KIND_SERVICE, in->ns, in->name);
	need_input(n, KIND_SECRET, in->ns, state);
	if (!world_find(in->world, KIND_SECRET, in->ns, state))
		return;
	if (!state_secret(in, gateway))
		need_input(n, KIND_SHARED_GATEWAY, in->ns, gateway);
	else if (inputs_are_unsettled(in) && gateways_secret(in, gateway))
		need_child(n, KIND_SHARED_GATEWAY, in->ns, gateway); /* for a refusal */
}

void gateways_need(const struct inputs *in, struct needs *n)
{
	if (in->api.shared_gateway && name_is_service(in->api.shared_gateway))
		gateway_need(in, in->api.shared_gateway, n);
	vec_foreach (const char *, gateway, &in->gateways.shared)
		gateway_need(in, gateway, n);
}

struct gateway_state gateways_state(const struct inputs *in, const char *gateway)
{
	const char *text =
		data_entry(in->arena, state_secret(in, gateway), GATEWAY_STATE_KEY, NULL);
	struct err ignored;
	const struct json *state =
		text ? json_parse(in->arena, text, strlen(text), &ignored) : NULL;

	return (struct gateway_state){
		.generation = json_get_int(state, "generation", 0),
		.is_available = json_get_bool(state, "available", false),
		.has_failed = json_get_bool(state, "failed", false),
		.weakens_limits = json_get_bool(state, "weakensLimits", false),
		.address = json_get_str(state, "address"),
		.certificate_host = json_get_str(state, "certificateHost"),
		.hosts = json_get(state, "hosts"),
		.unfit = json_get(state, "unfit"),
		.unserved = json_get(state, "unserved"),
		.default_closed_by = json_get_str(state, "defaultClosedBy"),
		.accepted = json_get(state, "accepted"),
	};
}

const char *gateways_state_text(const struct inputs *in, const struct gateway_state *state)
{
	struct json *v = json_format(in->arena,
		"{'generation':%l,'available':%b,'failed':%b,'weakensLimits':%b,'address':%s,'unfit':%j,'unserved':%j}",
		state->generation, state->is_available, state->has_failed, state->weakens_limits,
		state->address, state->unfit, state->unserved);

	json_set_str(in->arena, v, "certificateHost", state->certificate_host);
	json_set_str(in->arena, v, "defaultClosedBy", state->default_closed_by);
	if (state->hosts)
		json_set(in->arena, v, "hosts", json_dup(in->arena, state->hosts));
	if (state->accepted)
		json_set(in->arena, v, "accepted", json_dup(in->arena, state->accepted));
	return json_canonical(in->arena, v);
}

const struct json *gateways_secret(const struct inputs *in, const char *gateway)
{
	if (!vec_has_str(&in->gateways.shared, gateway))
		return NULL;
	return world_get(
		in->world, KIND_SECRET, in->ns, names_member(in->arena, in->name, gateway));
}

const char *gateways_find_by_secret(const struct inputs *in, const char *secret)
{
	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (str_eq(secret, names_member(in->arena, in->name, gateway)))
			return gateway;
	return NULL;
}

struct member_admission gateways_admission(
	const struct json *gateway, const char *member, const char *revision)
{
	json_foreach (entry, json_path(gateway, "status", "members", NULL)) {
		if (!str_eq(json_get_str(entry, "name"), member) ||
			!str_eq(json_get_str(entry, "revision"), revision))
			continue;
		const char *reason = json_get_str(entry, "reason");

		return (struct member_admission){ .is_admitted = !reason,
			.reason = reason,
			.message = json_get_str(entry, "message") };
	}
	return (struct member_admission){ 0 };
}

bool gateways_host_is_allowed(const struct inputs *in, const char *name)
{
	return !in->conf.allowed_hosts || conf_host_is_allowed(&in->conf, in->ns, name, "", false);
}

const char *gateways_hosts_refusal(const struct inputs *in, const struct vec *names)
{
	return in->conf.allowed_hosts ? conf_hosts_refusal(in->arena, &in->conf, in->ns, names)
				      : NULL;
}

struct vec gateways_allowed_hosts(const struct inputs *in)
{
	struct vec allowed = { 0 };

	vec_foreach (struct host *, host, &in->api.listed_hosts)
		if (gateways_host_is_allowed(in, host->name))
			vec_add(in->arena, &allowed, host);
	return allowed;
}

bool gateways_have_started(const struct inputs *in)
{
	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (gateways_secret(in, gateway))
			return true;
	return world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name) != NULL;
}

bool gateways_are_available(const struct inputs *in)
{
	const struct json *deployment = inputs_own_child(in, KIND_DEPLOYMENT);

	if (in->gateways.routed)
		return gateways_state(in, in->gateways.routed).is_available;
	return json_get_int(json_get(deployment, "status"), "availableReplicas", 0) > 0;
}

struct api gateways_spec(const struct inputs *in, const char *gateway)
{
	struct findings ignored;
	struct api spec;

	if (!gateway)
		return in->api;
	const struct json *object = world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);
	const struct json *accepted = gateways_state(in, gateway).accepted;

	/* Members must not follow an edit that their gateway has refused, or has not seen yet. */
	if (accepted && meta_generation(object) > meta_generation(accepted))
		object = accepted;
	findings_init(&ignored, in->arena);
	shared_gateway_decode(in->arena, object, &spec, &ignored);
	return spec;
}
