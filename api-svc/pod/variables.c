#include "api-svc/pod/variables.h"

#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/backend_logins.h"
#include "api-svc/pod/host_routing.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

struct lookup {
	const struct inputs *in;
	struct json *asked; /* the names that a gateway reads, as keys */
};

/* Returns false for a value with "$(NAME)", which Kubernetes expands only when the container
 * starts. */
static bool value_is_known(const struct api_env *e)
{
	return !strstr(e->value, "$(");
}

/* Looks up a variable for contract_override, and records that a gateway would read it. */
static const char *variable_get(const void *self, const char *name)
{
	const struct lookup *l = self;
	const struct inputs *in = l->in;

	json_set_bool(in->arena, l->asked, name, true);
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (str_eq(e->name, name))
			return value_is_known(e) ? e->value : NULL;
	return NULL;
}

/* Reports an invalid value. err may quote a password, so only the variable's name is taken from
 * it. */
static void variable_refuse(struct inputs *in, const struct err *err)
{
	const char *name = arena_dupn(in->arena, err->msg, strcspn(err->msg, ":"));

	inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_ENV,
		"spec.environmentVariables: the value of %.200s is not valid, expected %s", name,
		strstr(name, "_endpoint_") ? "a URL that begins with http:// or https://"
					   : "no control characters, and no \":\" in a user name");
}

/* Warns of variables that seem meant for a production or sandbox endpoint, but that the gateway
 * would not read. */
static void variables_note_unused(struct inputs *in, const struct json *asked)
{
	vec_foreach (const struct api_env *, e, &in->api.env)
		if ((strstr(e->name, "_prod_") || strstr(e->name, "_sand_") ||
			    setting_looks_like_endpoint(e->name)) &&
			!json_get(asked, e->name))
			finding_add(&in->findings, FINDING_UNUSED, "spec.environmentVariables",
				"%.100s matches no endpoint of the documents; toolkit show lists the endpoints",
				e->name);
}

const struct json *variables_of_mount(const struct inputs *in, const struct conf_mount *m)
{
	return m->path || m->kaniko
		       ? NULL
		       : json_get(world_get(in->world, m->kind, m->ns, m->name), "data");
}

/* Validates a mount's variables. The message quotes no value, because it may come from a Secret. */
static void mount_check(struct inputs *in, const struct conf_mount *m)
{
	json_foreach (entry, variables_of_mount(in, m)) {
		const char *name = json_key(entry);
		const char *text = data_entry(
			in->arena, world_get(in->world, m->kind, m->ns, m->name), name, NULL);
		const char *expected = text ? setting_expected(name, text) : NULL;

		if (expected && !api_sets_variable(&in->api, name))
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_ENV,
				"%s \"%s\" of namespace \"%s\", which mgw-deployment-configs mounts: the value of %s is not valid, expected %s",
				kind_info(m->kind)->kind, m->name, m->ns, name, expected);
	}
}

/* Returns whether the API or a mount sets the variable. */
static bool variable_is_set(const struct inputs *in, const char *name)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (json_get(variables_of_mount(in, m), name))
			return true;
	return api_sets_variable(&in->api, name);
}

/* Warns of OpenTelemetry's variables if the gateway has no collector to send traces to. */
static void tracing_note_unused(struct inputs *in)
{
	if (in->conf.tracing.endpoint || variable_is_set(in, "OTEL_EXPORTER_OTLP_ENDPOINT") ||
		variable_is_set(in, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"))
		return;
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (str_starts(e->name, "OTEL_")) {
			finding_add(&in->findings, FINDING_UNUSED, "spec.environmentVariables",
				"%.100s has no effect, because tracing is off; ask an administrator to set tracingEnabled and tracingEndpoint in ConfigMap apim-config",
				e->name);
			return;
		}
}

void variables_read(struct inputs *in)
{
	struct err err;

	vec_foreach (const struct api_env *, e, &in->api.env)
		if (value_is_known(e) && !setting_check(e->name, e->value, &err))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%s", err.msg);
	if (!setting_check_companions(api_sets_variable, &in->api, &err))
		finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables", "%s",
			err.msg);
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		mount_check(in, m);
	tracing_note_unused(in);
}

static bool urls_are_known(const struct inputs *in)
{
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (strstr(e->name, "_endpoint_") && !value_is_known(e))
			return false;
	return true;
}

static bool mounts_set_urls(const struct inputs *in)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		json_foreach (entry, variables_of_mount(in, m))
			if (strstr(json_key(entry), "_endpoint_"))
				return true;
	return false;
}

bool variables_check(struct inputs *in, const struct contract *c)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct lookup l = { in, json_object(in->arena) };
	/* Applying the variables changes a contract, so make a copy by serializing and loading
	 * it. */
	const char *text = in->api.env.n > 0 ? toolkit_contract_text(scratch, c) : NULL;
	struct err err = { .msg = "" };
	struct contract *copy = text ? contract_load(scratch, text, strlen(text), &err) : NULL;

	if (copy && !contract_override(
			    scratch, copy, &(struct environment){ variable_get, &l }, &err)) {
		variable_refuse(in, &err);
		return false;
	}
	if (!logins_check_forward_token(in, c, copy ? copy : c))
		return false;
	variables_note_unused(in, l.asked);
	if (urls_are_known(in))
		logins_note_unused(in, copy ? copy : c);
	if (urls_are_known(in) && !mounts_set_urls(in))
		backend_services_collect(in, copy ? copy : c);
	return true;
}

bool variable_is_for_backend(const char *name)
{
	return setting_looks_like_endpoint(name) || str_ends(name, "_basic_username") ||
	       str_ends(name, "_basic_password");
}

/* Copies an entry of a Secret or ConfigMap into a variable. The source's uid is added to the
 * variable SALT, because hashes of these variables appear in a status, whose readers must not be
 * able to test a guessed password. */
static void variable_copy(struct arena *a, struct json *variables, const char *name,
	const struct json *source, const char *entry)
{
	const char *value = data_entry(a, source, entry, NULL);

	if (!value)
		return;
	json_set_str(a, variables, name, value);
	json_set_str(a, variables, "SALT",
		json_sha256(a, json_format(a, "[%s,%s]", json_get_str(variables, "SALT"),
				       meta_uid(source))));
}

struct json *variables_for_backends(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *all = json_object(a);

	json_set_str(a, all, SETTING_ROUTED_BY_HOST, host_routing_list(in));
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		json_foreach (entry, variables_of_mount(in, m))
			if (variable_is_for_backend(json_key(entry)))
				variable_copy(a, all, json_key(entry),
					world_get(in->world, m->kind, m->ns, m->name),
					json_key(entry));
	vec_foreach (const struct api_env *, e, &in->api.env)
		json_set_str(a, all, e->name, e->value);
	for (size_t i = 0; i < in->api.backend_secrets.n; i++) {
		const struct json *secret =
			world_get(in->world, KIND_SECRET, in->ns, in->api.backend_secrets.at[i]);

		for (size_t k = 0; k < LOGIN_ENTRIES; k++)
			variable_copy(a, all, login_variable(a, i, login_entry_names[k]), secret,
				login_entry_names[k]);
	}
	return all;
}
