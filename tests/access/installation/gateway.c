/* Does for a gateway's core what the launcher and the nginx module do: compiles the pod's files,
 * polls the portal's live list, and asks the portal about opaque tokens. */
#include <string.h>

#include "compiler/bundle.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/auth/soap.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/core.h"
#include "gateway/core/http/members.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/access/installation/installation.h"

struct gateway {
	const struct contract *contract;
	const struct credentials *credentials;
	struct core *core;
};

/* ---- starting ---- */

static const char *variable_get(const void *self, const char *name)
{
	return json_get_str(self, name);
}

static struct contract *pod_compile(struct arena *a, const struct json *pod)
{
	const struct environment variables = { variable_get, json_get(pod, "variables") };
	const struct json *texts = json_get(pod, "documents");
	struct toolkit_document *documents = arena_alloc(a, json_len(texts) * sizeof(*documents));
	const char *stage = json_get_str(pod, "stage");
	const char *bundle = json_get_str(pod, "bundle");
	struct toolkit_diagnostics diagnostics = { .errors = 0 };
	struct toolkit_inputs inputs = { .n_documents = 0 };
	struct contract *contract;
	const char *text;
	struct err err;

	if (!stage_read(a, stage, strlen(stage), &inputs, &err))
		installation_fail("stage", err.msg);
	inputs.documents = documents;
	json_foreach (member, texts)
		documents[inputs.n_documents++] =
			(struct toolkit_document){ .name = json_key(member),
				.text = json_str(member),
				.n = strlen(json_str(member)) };
	if (bundle && !bundle_read(a, bundle, &inputs, &err))
		installation_fail("bundle", err.msg);
	contract = toolkit_compile(a, &inputs, &diagnostics);
	if (!contract)
		installation_fail("the documents do not compile with this stage", stage);
	text = toolkit_contract_text(a, contract);
	contract = contract_load(a, text, strlen(text), &err);
	if (!contract || !contract_override(a, contract, &variables, &err))
		installation_fail("contract", err.msg);
	return contract;
}

static struct credentials *credentials_read(
	struct arena *a, const struct contract *c, const struct json *files, bool is_member)
{
	struct credentials *all = credentials_new(a, c);
	struct err err;

	for (size_t i = 0; i < c->n_schemes; i++) {
		const char *name = arena_printf(a, "%s.json", c->schemes[i].security);
		const char *text = json_get_str(files, name);

		all->sets[i].is_missing = is_member && !text;
		if (text && !credential_set_read(
				    a, c->schemes[i].type, text, strlen(text), &all->sets[i], &err))
			installation_fail(name, err.msg);
	}
	for (size_t i = 0; i < c->n_issuers; i++) {
		const char *name = arena_printf(a, "%s.json", c->issuers[i].security);
		const char *text = json_get_str(files, name);

		all->issuers[i].is_missing = is_member && !text;
		if (text && !credential_set_read_jwt(a, text, strlen(text), &all->issuers[i], &err))
			installation_fail(name, err.msg);
	}
	return all;
}

static void core_release(void *core)
{
	core_free(core);
}

/* Returns the number of the new gateway or member, which lives until the history ends. */
const struct json *command_start_gateway(
	struct installation *in, struct arena *a, const struct json *args)
{
	const struct json *pod = json_dup(in->arena, args);
	const struct json *variables = json_get(pod, "variables");
	const char *keys = json_get_str(variables, "PORTAL_KEYS");
	const bool is_member = json_get(pod, "bundle") != NULL;
	struct gateway *g = arena_alloc(in->arena, sizeof(*g));
	struct err err;

	g->contract = pod_compile(in->arena, pod);
	g->credentials =
		credentials_read(in->arena, g->contract, json_get(pod, "credentials"), is_member);
	g->core = core_new(g->contract, &(struct core_options){ 0 });
	arena_defer(in->arena, core_release, g->core);
	if (is_member)
		core_join_gateway(g->core, NULL);
	core_set_credentials(g->core, g->credentials);
	if (!core_set_portal(g->core, json_get_str(variables, "PORTAL_ISSUER"), keys, &err))
		installation_fail("PORTAL_KEYS", err.msg);
	for (size_t i = 0; i < g->contract->n_issuers; i++)
		if (!core_take_keys(g->core, i, keys, strlen(keys), &err))
			installation_fail("PORTAL_KEYS", err.msg);
	vec_add(in->arena, &in->gateways, g);
	return json_number(a, (double)(in->gateways.n - 1));
}

/* ---- calling ---- */

static void key_manager_ask(struct installation *in, struct arena *a, const struct gateway *g,
	const struct core_question *q, struct introspection *ret)
{
	const struct contract_scheme *scheme = &g->contract->schemes[q->scheme];
	const struct credential_set *set = &g->credentials->sets[q->scheme];
	const char *login = arena_printf(a, "%s:%s", set->username, set->password);
	struct span body = scheme->is_soap ? soap_question(a, q) : span_of("");
	struct web_request request = { .method = "POST",
		.path = scheme->request_target,
		.body = body.at,
		.body_n = body.n,
		.peer = "127.0.0.1" };
	const int64_t cache_s = g->contract->token_cache_s;
	struct web_response response;

	web_add(a, &request.headers, "Authorization",
		arena_printf(a, "Basic %s", base64_encode(a, login, strlen(login))));
	if (!scheme->is_soap)
		web_add(a, &request.form, "token", arena_dupn(a, q->token.at, q->token.n));
	response = portal_send(in, a, &request, NULL);
	body = (struct span){ response.body, response.body_n };
	if (scheme->is_soap)
		soap_read(a, q, response.status, body, installation_now_s(in), cache_s, ret);
	else
		introspection_read(a, response.status, body, installation_now_s(in), cache_s, ret);
	core_learn(g->core, q, ret);
}

struct call {
	const struct json *headers;
	const struct introspection *introspection; /* NULL until the key manager has responded */
};

static bool call_header(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const char *value = json_get_str(((const struct call *)arg)->headers, name);

	if (!value)
		return false;
	*ret = span_of(value);
	*ret_n = 1;
	return true;
}

static bool call_poll(void *arg, struct wait *w)
{
	if (w->kind != WAIT_INTROSPECTION)
		return true;
	w->introspection.result = ((const struct call *)arg)->introspection;
	return w->introspection.result != NULL;
}

/* Returns [status, plan]. The documents are mocked, so the gateway itself responds. */
static struct json *gateway_call(struct installation *in, struct arena *a, const struct gateway *g,
	const char *path, const struct json *headers)
{
	struct call call = { .headers = headers };
	const struct core_request request = { .method = METHOD_GET,
		.method_name = span_of("GET"),
		.target = span_of(path),
		.header = call_header,
		.poll = call_poll,
		.arg = &call,
		.client = span_of("127.0.0.1"),
		.now_s = installation_now_s(in) };
	struct introspection introspection;
	struct verdict verdict;

	core_decide(g->core, a, &request, &verdict);
	if (verdict.kind == VERDICT_WAIT && verdict.wait.kind == WAIT_INTROSPECTION) {
		key_manager_ask(in, a, g, &verdict.wait.introspection.question, &introspection);
		call.introspection = &introspection;
		core_decide(g->core, a, &request, &verdict);
	}
	if (verdict.kind != VERDICT_ANSWER)
		installation_fail(path, "the gateway does not respond");
	return json_format(a, "[%d,%s]", verdict.status, verdict.plan);
}

/* Returns the dedicated gateway, or the member of a shared one, that gets the path. */
static const struct gateway *gateway_select(
	struct installation *in, struct arena *a, const struct json *args, const char *path)
{
	struct member_table *table = member_table_new(a);
	const struct gateway *found;

	if (json_get(args, "gateway"))
		return in->gateways.at[json_get_int(args, "gateway", 0)];
	json_foreach (item, json_get(args, "members")) {
		struct gateway *member = in->gateways.at[json_get_int(item, "gateway", 0)];

		member_table_add(a, table, member->contract, member);
	}
	found = member_table_find(a, table, span_before(span_of(path), '?')).member;
	if (!found)
		installation_fail(path, "no member has this path");
	return found;
}

/* Calls each of the paths with each set of headers, and returns the statuses in that order. */
const struct json *command_call(struct installation *in, struct arena *a, const struct json *args)
{
	const struct web_request poll = {
		.method = "GET", .path = "/gateway/live" LIVE_V2_SUFFIX, .body = ""
	};
	const struct web_response live = portal_send(in, a, &poll, NULL);
	struct json *statuses = json_array(a);

	if (live.status != 200)
		installation_fail(poll.path, live.body);
	const struct revoked *list = revoked_read_live(a, live.body, live.body_n, NULL);

	json_foreach (path, json_get(args, "paths")) {
		const struct gateway *g = gateway_select(in, a, args, json_str(path));

		core_set_live(g->core, revoked_for_api(a, list, g->contract->object));
		json_foreach (headers, json_get(args, "callers"))
			json_add(statuses, gateway_call(in, a, g, json_str(path), headers));
		core_set_live(g->core, NULL);
	}
	return statuses;
}
