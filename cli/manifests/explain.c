#include "cli/manifests/explain.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "cli/manifests/apis.h"
#include "cli/manifests/audit.h"
#include "cli/manifests/declared.h"
#include "cli/manifests/folder.h"
#include "cli/manifests/hosts.h"
#include "cli/manifests/report.h"
#include "compiler/explain/explain.h"
#include "gateway/core/contract/method.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the value of one of the API's environment variables, or NULL. A value with "$(NAME)"
 * counts as unknown, because Kubernetes expands it only in the pod. */
static const char *variable_get(const void *api, const char *name)
{
	vec_foreach (const struct api_env *, e, &((const struct api *)api)->env)
		if (str_eq(e->name, name) && !strstr(e->value, "$("))
			return e->value;
	return NULL;
}

/* Adds notes about settings that have no effect, or a wider one than their author may expect. */
static void scan_note(struct arena *a, const struct toolkit_scan *scan, struct json *notes)
{
	vec_foreach (const struct toolkit_change *, change, &scan->changes)
		/* List the defaults that an enforcing policy skipped, and the changes that a
		 * report-only policy would make. */
		if (change->is_skipped != change->is_report)
			json_add_str(a, notes,
				arena_printf(a, "APIPolicy %s%s %s", change->policy,
					change->is_report ? " only reports:" : ",", change->text));
	vec_foreach (const struct toolkit_diagnostic *, d, &scan->diagnostics.list)
		if (str_eq(d->code, "GuardDropped") || str_eq(d->code, "SettingDropped") ||
			str_eq(d->code, "BackendDropped"))
			json_add_str(a, notes, toolkit_diagnostic_text(a, d));
	vec_foreach (const char *, note, &scan->diagnostics.notes)
		json_add_str(a, notes, note);
}

/* Returns the answer of a member's gateway to a call that does not reach the member, or NULL. */
static struct json *host_answer(struct arena *a, const struct inputs *in, const char *host)
{
	const struct host_selection s = hosts_select(a, hosts_table(in, &in->api.hosts), host);
	const char *reason = arena_printf(a, "the API is not served at %s; spec.hosts has", host);
	int status = 404;

	if (s.member)
		return NULL;
	vec_foreach (const char *, name, &in->api.hosts)
		reason = arena_printf(
			a, "%s %s%s", reason, name, name_i + 1 < in->api.hosts.n ? "," : "");
	if (s.redirect_to) {
		status = 308;
		reason = arena_printf(a, "%s redirects to %s", host, s.redirect_to);
	} else if (s.is_malformed) {
		status = 400;
		reason = "malformed host";
	}
	return json_format(
		a, "{'operations':[],'answer':{'status':%d,'reason':%s}}", status, reason);
}

static struct json *inputs_explain(const struct cluster *c, const struct inputs *in,
	const struct explain_call *call, struct json *notes, struct err *err)
{
	struct arena *a = c->arena;
	struct toolkit_inputs declared = declared_inputs(c, in);
	struct toolkit_diagnostics diagnostics = { 0 };
	struct json *missing = json_array(a), *result;
	struct policies limits;

	if (declared_error(in)) {
		err_set(err, ERR_INVALID, "API %s: %s", in->name, declared_error(in));
		return NULL;
	}
	policies_complete(a, in->policies, &limits);
	declared_complete(in, &declared, missing);
	json_foreach (object, missing)
		json_add_str(a, notes,
			arena_printf(a,
				"%s is missing, not valid or not readable, so only its name is shown",
				json_str(object)));
	scan_note(a, &in->scan, notes);
	result = toolkit_explain(a, &declared,
		&(struct explain_question){ call->method, call->target, &limits,
			{ variable_get, &in->api }, call->is_audit ? audit_extend : NULL,
			call->is_audit ? audit_new(c, in, &declared) : NULL,
			in->api.shared_gateway != NULL, notes },
		&diagnostics);
	if (!result) {
		report_print(a, &diagnostics);
		err_set(err, ERR_INVALID, "API %s is not valid; correct the errors above",
			in->name);
		return NULL;
	}
	struct json *answer =
		call->host && in->api.shared_gateway ? host_answer(a, in, call->host) : NULL;

	return answer ? answer : result;
}

struct json *explain_cluster(const struct cluster *c, const struct explain_call *call,
	struct json *notes, struct err *err)
{
	struct inputs in;

	cluster_read_api(c, call->api, &in);
	return inputs_explain(c, &in, call, notes, err);
}

struct json *explain_paths(struct arena *a, const struct vec *paths,
	const struct explain_call *call, struct json *notes, struct err *err)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct vec manifests = { 0 };
	struct manifest_set set = { a, .manifests = &manifests };
	const struct manifest *api;
	const struct cluster *c;
	const char *names;
	struct inputs in;

	/* Two arguments are read as METHOD PATH. If the first is not a method, the user
	 * probably wrote NAME PATH. */
	if (call->method && !call->api.name && !method_is_forwardable(span_of(call->method))) {
		err_set(err, ERR_INVALID, "the call has no method; write one such as GET %.300s",
			call->target);
		return NULL;
	}
	if (!manifests_read(a, paths, &manifests, &diagnostics, err))
		return NULL;
	api = manifests_choose_api(a, &manifests, call->api, &names);
	if (!api) {
		err_set(err, ERR_INVALID, "name exactly one API of the files; they have %.300s",
			names ? names : "none");
		return NULL;
	}
	manifests_check(a, &manifests, TOOLKIT_ERROR, &diagnostics);
	c = api_resolve(a, &set, api, &in, &diagnostics);
	report_print(a, &diagnostics);
	if (diagnostics.errors == 0)
		return inputs_explain(c, &in, call, notes, err);
	err_set(err, ERR_INVALID, "the files are not valid; correct the errors above");
	return NULL;
}

const char *explain_values(
	struct arena *a, const struct json *operation, const char *name, const char *otherwise)
{
	const char *text = NULL;

	json_foreach (line, json_get(operation, "settings"))
		if (str_eq(json_get_str(line, "name"), name))
			text = arena_printf(a, "%s%s%s", text ? text : "", text ? "; " : "",
				json_get_str(line, "value"));
		else if (str_eq(json_get_str(line, "name"), "hidden") && str_eq(name, "security"))
			return "hidden";
	return text ? text : otherwise;
}
