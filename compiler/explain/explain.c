/* Compiles the documents to a "contract", the gateway's configuration, and routes the call as a
 * gateway would. A contract does not record where its values came from, so the documents are read
 * again into models, which do. lines.c describes an operation from both. */
#include "compiler/explain/explain.h"

#include <string.h>

#include "compiler/document/openapi.h"
#include "compiler/explain/lines.h"
#include "compiler/route/health.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/core.h"
#include "gateway/core/forward.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* A call after routing. */
struct call {
	enum method method;
	struct route route;
	struct verdict verdict;
};

/* The core's callback for looking up a header. The explained call has no headers. */
static bool header_is_absent(
	void *arg UNUSED, const char *name UNUSED, struct span *ret UNUSED, size_t *ret_n)
{
	*ret_n = 0;
	return false;
}

/* Routes the call through the gateway's core, ignoring source ranges and transport restrictions. */
static void call_route(
	struct arena *a, struct contract *c, const struct explain_question *q, struct call *ret)
{
	struct core *core = core_new(c, NULL);
	const struct route_table *routes = route_table_new(a, c);
	const char *query = strchrnul(q->target, '?');
	struct target target;
	const char *why;

	ret->method = method_parse(q->method, strlen(q->method));
	for (size_t i = 0; i < c->n_apis; i++) {
		c->apis[i].source_ranges = NULL;
		c->apis[i].transport.only = TRANSPORT_BOTH;
	}
	if (q->is_member)
		core_join_gateway(core, NULL);
	core_decide(core, a,
		&(struct core_request){ ret->method, span_of(q->method), span_of(q->target),
			.header = header_is_absent, .client = span_of(""), .is_tls = true },
		&ret->verdict);
	core_free(core);
	/* Look up the route separately, because the verdict does not reveal a hidden path. */
	if (!target_read(a, ret->verdict.routed_path, &target, &why))
		return;
	route_find(routes, &target, &ret->route);
	if (ret->route.api)
		ret->method = api_find_method(ret->route.api, span_of(q->method));
	route_fall_through(routes, &target, ret->method, &ret->route);
	if (ret->verdict.operation)
		verdict_set_forward(a, c, &ret->route, span_of(query), &ret->verdict);
}

/* Returns whether the gateway answers "no such path" even though a path matches. */
static bool call_is_hidden(const struct call *call)
{
	return call->verdict.refusal == REFUSAL_NO_PATH && call->route.path;
}

/* Explains why the call could not be routed. Returns NULL if routing did not refuse it. */
static const char *refusal_text(
	struct arena *a, const struct contract *c, const struct call *call, bool is_removed)
{
	const struct verdict *v = &call->verdict;
	const char *text = "no such base path; the API is at";

	if (call_is_hidden(call))
		return arena_printf(a, "%s is %s", call->route.path->template,
			is_removed ? "removed by an overlay" : "hidden");
	if (v->refusal == REFUSAL_NO_PATH && memmem(v->routed_path.at, v->routed_path.n, "//", 2))
		return "the path has a doubled slash; set mergeSlashes to read it as one. Only the part that "
		       "a route's * matches can keep it, with encodedSlashes, and without an authorization service or a request hook";
	if (v->refusal == REFUSAL_NO_PATH)
		return arena_printf(a, "no %s matches %.*s",
			call->route.api && call->route.api->has_only_routes
				? "route"
				: "path of the document",
			(int)call->route.rest.n, call->route.rest.at);
	if (v->refusal == REFUSAL_NO_METHOD && v->path)
		return arena_printf(a, "%s has only %.*s%s%s", v->path->template, (int)v->allow.n,
			v->allow.at, v->detail ? "; " : "", v->detail ? v->detail : "");
	if (v->refusal == REFUSAL_BAD_PATH || v->refusal == REFUSAL_TARGET_TOO_LONG)
		return v->detail ? arena_printf(a, "%s: %s", v->reason, v->detail) : v->reason;
	if (v->refusal != REFUSAL_NO_BASE_PATH)
		return NULL;
	for (size_t i = 0; i < c->n_apis; i++)
		text = arena_printf(a, "%s %s/", text, c->apis[i].base_path);
	return text;
}

static void name_add(struct arena *a, struct json *names, const char *name)
{
	if (!json_has_str(names, name))
		json_add_str(a, names, name);
}

static struct json *securities_list(
	struct arena *a, const struct contract *c, const struct contract_operation *op)
{
	struct json *names = json_array(a);

	for (size_t i = 0; op && i < op->n_issuers; i++)
		name_add(a, names, c->issuers[op->issuers[i]].security);
	for (size_t i = 0; op && i < op->n_schemes; i++)
		name_add(a, names, c->schemes[op->schemes[i]].security);
	return names;
}

static void operation_add(const struct explain_question *q, struct explained x,
	const struct model_operation *op, const struct contract_operation *compiled,
	struct json *to)
{
	struct arena *a = x.m->reader.a;
	const bool is_other =
		x.call && x.call->operation && x.call->operation->method == METHOD_OTHER;
	struct json *entry = json_format(a, "{'method':%s,'path':%s}",
		is_other ? q->method : operation_method(op),
		arena_printf(a, "%s%s", x.m->base_path, op->template));

	x.op = op;
	x.compiled = compiled;
	json_set_str(a, entry, "route", op->route ? op->route->name : NULL);
	json_set_bool(a, entry, "open",
		compiled && !op->secured && compiled->sign_in != SIGN_IN_REQUIRED);
	json_set(a, entry, "securities", securities_list(a, x.contract, compiled));
	json_set(a, entry, "settings", explained_lines(&x));
	if (q->extend)
		q->extend(q->arg, &x, entry);
	json_add(to, entry);
}

/* Returns whether the call has the settings of the path's operation i. */
static bool call_has_operation(const struct call *call, const struct contract_path *path, size_t i)
{
	const struct contract_operation *own = call->verdict.operation;

	return own == &path->operations[i] ||
	       (own && own == path->other && path->others_are_like == path->operations[i].method);
}

/* Explains the call's operation, or all operations if `call` is NULL. vec_foreach declares the
 * indexes p_i and op_i. They also apply to the contract, which keeps the order of its model. */
static void model_explain(const struct explain_question *q, struct explained x,
	const struct call *call, struct json *to)
{
	vec_foreach (const struct model_path *, p, &x.m->paths) {
		const struct contract_path *path = &x.api->paths[p_i];

		vec_foreach (const struct model_operation *, op, &p->operations)
			if (call ? call_has_operation(call, path, op_i)
				 : !path->operations[op_i].needs_listing)
				operation_add(q, x, op, &path->operations[op_i], to);
		vec_foreach (const struct model_operation *, op, &p->hidden_operations)
			if (!call || (call_is_hidden(call) && call->route.path == path &&
					     call->method == op->method))
				operation_add(q, x, op, NULL, to);
	}
}

/* Compiles the contract, and loads it as a gateway would, including the overrides from environment
 * variables. Returns NULL on an error. */
static struct contract *contract_make(struct arena *a, const struct toolkit_inputs *in,
	const struct environment *variables, struct toolkit_diagnostics *ret)
{
	struct contract *c = toolkit_compile(a, in, ret);
	const char *text;
	struct err err;

	if (!c)
		return NULL;
	text = toolkit_contract_text(a, c);
	c = contract_load(a, text, strlen(text), &err);
	if (c && contract_override(a, c, variables, &err))
		return c;
	/* Report only the variable's name, because the rest of the error may quote a password. */
	reader_refuse(&(struct reader){ .a = a, .diagnostics = ret, .document = "" },
		"InvalidObject", (struct place){ .path = "spec.environmentVariables" },
		"the value of %.*s is not valid; correct or remove it", (int)strcspn(err.msg, ":"),
		err.msg);
	return NULL;
}

struct json *toolkit_explain(struct arena *a, const struct toolkit_inputs *in,
	const struct explain_question *q, struct toolkit_diagnostics *ret)
{
	struct contract *c = contract_make(a, in, &q->variables, ret);
	struct json *answer = json_object(a), *operations = json_array(a);
	struct toolkit_diagnostics repeated = { 0 }; /* ignored: contract_make has reported them */
	struct call call = { 0 };
	bool is_removed = false;

	if (!c)
		return NULL;
	if (q->method)
		call_route(a, c, q, &call);
	for (size_t i = 0; i < in->n_documents; i++) {
		struct explained x = { .m = openapi_read(a, &in->documents[i], in, &repeated),
			.settings = &in->settings,
			.limits = q->limits,
			.contract = c,
			.api = c->apis,
			.call = q->method ? &call.verdict : NULL,
			.root_values = arena_alloc(a, sizeof(struct map)) };

		/* Find this document's API in the contract. It exists, because all have
		 * compiled. */
		while (!str_eq(x.api->base_path, x.m->base_path))
			x.api++;
		model_explain(q, x, q->method ? &call : NULL, operations);
		const char *note = health_note(&in->settings, x.m);

		if (note && q->notes)
			json_add_str(a, q->notes, note);
		/* An overlay is the reason if it removed the call's method, or all of the path's
		 * hidden methods. */
		vec_foreach (const struct model_path *, p, &x.m->paths)
			if (call.route.path == &x.api->paths[p_i])
				is_removed = p->removed == p->hidden || p->removed & call.method;
	}
	json_set(a, answer, "operations", operations);
	if (q->method && !call.verdict.operation) {
		const char *why = refusal_text(a, c, &call, is_removed);

		json_set(a, answer, "answer",
			why ? json_format(a, "{'status':%d,'reason':%s}", call.verdict.status, why)
			    : json_format(a, "{'reason':'the gateway answers this call itself'}"));
	}
	return answer;
}
