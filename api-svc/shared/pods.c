#include "api-svc/shared/pods.h"

#include <string.h>

#include "api-svc/image/pinned.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/variables.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/shared/packs.h"
#include "api-svc/stage/reports.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define MEMBERS_FOLDER "/etc/gateway/members"
#define VARIABLE_MEMBERS "GATEWAY_MEMBERS_DIR"
#define FILE_SETTLED "settled"

enum {
	STARTUP_TRIES = 300, /* a pod compiles all members before it passes this probe */
};

void shared_pods_read(struct inputs *in)
{
	vec_foreach (const struct api_env *, e, &in->api.env) {
		if (variable_is_for_backend(e->name))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%.100s configures a backend; set it in the API that calls this backend",
				e->name);
		if (str_eq(e->name, VARIABLE_MEMBERS) || str_eq(e->name, POD_VARIABLE_ROLLOUT) ||
			str_eq(e->name, HOST_LIST_VARIABLE))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%s is set by the operator; remove it", e->name);
	}
}

/* The gateway's own stage has only the ports, so that other settings do not roll the pods. */
static void listeners_fill(const struct inputs *in, struct pod *pod)
{
	struct toolkit_inputs root = { .settings = toolkit_settings_default() };

	root.settings.http_port = (uint16_t)in->conf.http_port;
	root.settings.https_port = (uint16_t)in->conf.https_port;
	root.settings.redirects_http = in->api.redirects_http;
	stage_fill_template(&(struct stage){ .text = stage_text(in->arena, &root) }, pod);
}

static void packs_mount(const struct inputs *in, struct pod *pod)
{
	struct json *access = packs_sources(in, PACK_ACCESS);

	/* The key is always mounted, because members start and stop using it at different times. It
	 * is optional, because a missing source would stop the updates of all deny lists. */
	json_add(access,
		json_format(in->arena,
			"{'secret':{'name':%s,'optional':true,'items':[{'key':'tls.key','path':%s}]}}",
			BACKEND_JWT_SECRET, CREDENTIALS_SIGNING_KEY));
	pod_mount_projection(pod, POD_CREDENTIALS_VOLUME, access, CREDENTIALS_FOLDER);
	pod_mount_projection(
		pod, POD_MEMBERS_VOLUME, packs_sources(in, PACK_RELEASE), MEMBERS_FOLDER);
	pod_add_variable(pod, VARIABLE_MEMBERS, MEMBERS_FOLDER);
}

void shared_pods_apply(struct plan *p, const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;

	json_set_str(a, pod->labels, LABEL_SHARED_GATEWAY, in->name);
	pod_add_variable(pod, "API_NAMESPACE", in->ns);
	listeners_fill(in, pod);
	packs_mount(in, pod);
	runtime_fill(in, pod);
	json_set_int(
		a, json_sub(a, pod->gateway, "startupProbe"), "failureThreshold", STARTUP_TRIES);
	const char *id =
		json_sha256(a, json_format(a, "[%s,%j]", pod_sha256(pod), in->conf.gateway_pod));

	pod_add_variable(pod, POD_VARIABLE_ROLLOUT, arena_dupn(a, id, POD_ROLLOUT_DIGITS));
	rollout_apply_workload(p, in, pod, CHECK_NONE);
}

/* Returns the id of a Deployment's pod template as a line of text, or "". */
static const char *template_line(const struct inputs *in, const struct json *deployment)
{
	const char *id = pod_variable(json_path(deployment, "spec", "template", NULL),
		names_gateway_container(in->arena, in->name), POD_VARIABLE_ROLLOUT);

	return id ? arena_printf(in->arena, "%.*s\n", POD_ROLLOUT_DIGITS, id) : "";
}

void shared_pods_settle(const struct plan *p, const struct inputs *in, struct pack *pack)
{
	const struct plan_apply *wanted = plan_apply_find(p, KIND_DEPLOYMENT, in->name);
	const struct json *live = inputs_own_child(in, KIND_DEPLOYMENT);
	const char *text = data_entry(in->arena, pack->live, FILE_SETTLED, NULL);

	/* Without a ready pod, there is nothing to protect by stopping the rollout. */
	if (!gateways_are_available(in))
		text = template_line(in, wanted ? wanted->body : live);
	else if (str_eq(child_state(in->arena, KIND_DEPLOYMENT, live), "Available"))
		text = template_line(in, live);
	if (!str_empty(text))
		stage_entry_set(in->arena, pack->data, FILE_SETTLED, text);
}

static bool member_is_accepted(const struct inputs *in, const char *member)
{
	const struct packs packs = packs_read(in, PACK_RELEASE);

	for (size_t i = 0; i < packs.n; i++)
		if (json_get(pack_files(in, &packs.at[i], member), STAGE_ACCEPTED))
			return true;
	return false;
}

struct check shared_pods_check(const struct inputs *in)
{
	const char *state =
		child_state(in->arena, KIND_DEPLOYMENT, inputs_own_child(in, KIND_DEPLOYMENT));
	const struct vec reports = reports_read(in->world);

	if (str_eq(state, "Available") || !gateways_are_available(in))
		return CHECK_NONE;
	vec_foreach (const struct report *, r, &reports)
		json_foreach (member, json_get(r->body, "members")) {
			const char *why = json_get_str(json_get(member, "refused"), "message");

			if (!why || !json_key(member) || json_get_str(member, "revision") ||
				!member_is_accepted(in, json_key(member)))
				continue;
			return check_again(
				check_failed(in->arena, COND_PROGRAMMED, REASON_REVISION_REFUSED,
					str_eq(state, "Stuck") ? PATIENCE_NONE : PATIENCE_ENDLESS,
					"the old pods keep serving, because new pods cannot load API \"%s\": %.600s; undo the change of the gateway, or correct or move that API",
					json_key(member), why),
				PLAN_POLL_S);
		}
	return CHECK_NONE;
}
