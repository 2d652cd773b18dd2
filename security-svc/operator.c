#include "security-svc/operator.h"

#include "lib/api/access/bus.h"
#include "lib/api/finding.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/x509/chain.h"

enum {
	RESTORED_MS = 10 * 1000, /* `kubectl replace --force` deletes and creates */
};

bool operator_owns(const struct world *w)
{
	return str_eq(w->root_ref.ns, w->system_ns) && str_eq(w->root_ref.name, DEFAULT_SECURITY);
}

/* The last valid values outlive the Security. */
static struct conf_input configuration_of(const struct world *w)
{
	const struct json *before = world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	struct conf_input in = { .mounts_ns = w->system_ns };

	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		conf_input_set(&in, o,
			world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(o)), before);
	return in;
}

bool operator_ignores_sample(const struct world *w)
{
	const struct conf_input in = configuration_of(w);
	struct findings ignored;
	struct conf conf;

	if (!operator_owns(w))
		return false;
	findings_init(&ignored, w->arena);
	conf_read(w->arena, &in, &conf, &ignored);
	return !conf.trust_sample;
}

/* ---- the secret of the installation ---- */

static bool secret_is_missing(const struct world *w)
{
	const struct object *secret =
		world_find(w, KIND_SECRET, w->system_ns, SECURITY_KEYS_SECRET);

	return operator_owns(w) && w->root && secret && !secret->json;
}

void operator_needs(const struct world *w, struct needs *n)
{
	if (!operator_owns(w) || !w->root)
		return;
	/* A value from an outdated ConfigMap would be recorded, and kept if the key is unset. */
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		need_fresh_input(
			n, (struct ref){ KIND_CONFIG_MAP, w->system_ns, conf_object_name(o) });
	need_child(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	need_input(n, KIND_SECRET, w->system_ns, SECURITY_KEYS_SECRET);
	need_input(n, KIND_SECRET, w->system_ns, BUS_TLS_SECRET);
	if (secret_is_missing(w))
		need_list(n, KIND_SECURITY, NULL, NULL);
}

static bool was_compiled(struct arena *a, const struct json *security)
{
	const char *secret = security_policy_name(a, ref_of(security).name);

	json_foreach (c, json_path(security, "status", "children", NULL))
		if (str_eq(json_get_str(c, "name"), secret))
			return true;
	return false;
}

/* A Security of type API key that was compiled has a key of gateways derived from the secret. */
static const struct object *user_of_the_secret(const struct world *w)
{
	const struct world_list *securities = world_list(w, KIND_SECURITY, NULL, NULL);

	if (!securities)
		return NULL;
	vec_foreach (const struct object *, o, &securities->items) {
		struct findings ignored;
		struct security s;

		findings_init(&ignored, w->arena);
		security_decode(w->arena, o->json, &s, &ignored);
		if (s.type == SECURITY_APIKEY && !s.consumers.valid &&
			was_compiled(w->arena, o->json))
			return o;
	}
	return NULL;
}

/* Until the last pass: a backup may be on its way. */
static bool secret_was_there(const struct world *w)
{
	json_foreach (d, json_path(w->root, "status", "dependencies", NULL))
		if (str_eq(json_get_str(d, "name"), SECURITY_KEYS_SECRET))
			return !str_empty(json_get_str(d, "resourceVersion"));
	return false;
}

bool operator_wants_secret(const struct world *w)
{
	return secret_is_missing(w) && !secret_was_there(w) && !user_of_the_secret(w);
}

/* Of no owner: it outlives the Security. */
static void create_secret(struct plan *p)
{
	const char *text = json_get_str(p->world->observed, "secret");

	if (text)
		plan_apply(p,
			json_format(p->arena,
				"{'apiVersion':'v1','kind':'Secret','metadata':{'name':'" SECURITY_KEYS_SECRET
				"'},'type':'Opaque','data':{'key':%s}}",
				base64_encode(p->arena, text, strlen(text))),
			PLAN_CREATE | PLAN_UNOWNED);
}

void operator_keep_secret(struct plan *p)
{
	const struct world *w = p->world;

	if (operator_wants_secret(w)) {
		create_secret(p);
	} else if (secret_is_missing(w) && secret_was_there(w)) {
		plan_event(p, "Warning", REASON_SECRET_NOT_FOUND, "%s",
			operator_secret_missing(p->arena, w));
		if (!user_of_the_secret(w))
			plan_requeue(p, RESTORED_MS);
	}
}

char *operator_secret_missing(struct arena *a, const struct world *w)
{
	return arena_printf(a,
		"Secret \"" SECURITY_KEYS_SECRET
		"\" in namespace \"%s\" is missing, and API keys are signed with it: restore it from "
		"a backup with kubectl apply, or create a new one, which invalidates all API keys: "
		"kubectl create secret generic " SECURITY_KEYS_SECRET
		" -n %s --from-literal=key=$(openssl rand -hex 32)",
		w->system_ns, w->system_ns);
}

/* ---- the certificates of the bus ---- */

struct validity operator_bus_validity(const struct world *w)
{
	if (!operator_owns(w))
		return (struct validity){ 0 };
	const struct json *secret = world_get(w, KIND_SECRET, w->system_ns, BUS_TLS_SECRET);
	const char *chain = data_entry(w->arena, secret, "tls.crt", NULL);
	const char *ca = data_entry(w->arena, secret, "ca.crt", NULL);
	const char *all = arena_printf(w->arena, "%s\n%s", chain ? chain : "", ca ? ca : "");
	const struct vec dates = chain_dates(w->arena, all, strlen(all));

	return validity_find_most_urgent(&dates, w->now_s);
}

/* ---- operator-status ---- */

static void report_add(struct plan *p, struct json *report, const char *key, const char *line)
{
	const char *before = json_get_str(report, key);

	json_set_str(p->arena, report, key,
		arena_printf(
			p->arena, "%s\n- %s", str_eq(before, "True") ? "False" : before, line));
}

static void report_secrets(struct plan *p, struct json *report)
{
	if (secret_is_missing(p->world) && user_of_the_secret(p->world))
		report_add(p, report, "ConfigurationValid",
			operator_secret_missing(p->arena, p->world));
}

void operator_report(struct plan *p)
{
	const struct world *w = p->world;
	const struct conf_input in = configuration_of(w);
	struct findings f;
	struct conf unused;
	struct json *report;

	if (!operator_owns(w))
		return;
	findings_init(&f, p->arena);
	conf_read(p->arena, &in, &unused, &f);
	plan_warn_configuration(p, &f);
	report = conf_report(p->arena, &in);
	report_secrets(p, report);
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'" CONF_STATUS
			"'},'data':%j}",
			report),
		PLAN_UNOWNED);
}
