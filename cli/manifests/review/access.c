#include "cli/manifests/review/access.h"

#include "api-svc/image/build.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "compiler/document/openapi.h"
#include "compiler/route/undocumented.h"
#include "compiler/setting/security.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/contract/stricter.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* Reports a change that matters only if some callers send such calls, which no manifest shows. */
static void possible_change_report(struct review *r, const char *calls, const char *text)
{
	review_add(r, TOOLKIT_WARNING, "ChangedByUpgrade",
		arena_printf(r->cluster->arena, "%s: %s", calls, text));
}

/* ---- what the compiler decides differently ---- */

static const char *alternatives_describe(struct arena *a, const struct model_security *list)
{
	const char *text = "";
	size_t entry = 0;

	vec_foreach (const struct model_name *, n, &list->names) {
		const char *word = n->entry == entry ? " and " : " or ";

		text = arena_printf(a, "%s%s%s", text, entry > 0 ? word : "", n->name);
		entry = n->entry;
	}
	return text;
}

static void operation_review(struct review *r, struct model *m, const struct model_operation *op)
{
	struct arena *a = r->cluster->arena;
	const char *name = op->is_carved ? op->id : operation_describe(a, op);

	if (op->security && op->security->is_bound)
		review_change(r,
			"%s: will accept %.500s as its document declares, instead of each listed Security alike; "
			"if other callers need it, list their Securities in a rule's security",
			name, alternatives_describe(a, op->security));
	if (security_is_disabled(m, op) && security_is_required(m, op) && !op->has_guards_of_get)
		review_change(r,
			"%s: is open now, and will need credentials because it has security, scopes or claims; "
			"add a last rule for it with open: true or open: false",
			name);
	if (op->has_guards_of_get)
		review_change(r,
			"%s: will have the guards of GET; set them in a rule for this HEAD, to confirm them or to make an exception",
			name);
	if (op->is_carved)
		review_change(r,
			"%s: the route %.200s forwards these calls, and will apply the rule for them; remove the rule if that is wrong",
			name, op->route->name);
	if (op->forwarder)
		review_change(r,
			"%s: will be forwarded with the settings of the route %.200s, except for those that a rule gives it; "
			"add a rule for each setting that should differ",
			name, op->forwarder->name);
	vec_foreach (const char *, template, &op->refused_templates)
		review_change(r,
			"%s: will refuse the calls of %.200s, which may be meant for a stricter operation; "
			"add a narrower route with undocumented: true for those that it should take",
			name, template);
}

static void options_review(struct review *r, struct model *m, const struct model_path *documented)
{
	const struct model_operation *op =
		undocumented_find_taker(m, &m->paths, METHOD_OPTIONS, documented->template);

	if (op && op->route->lists_methods &&
		!model_path_find_operation(documented, METHOD_OPTIONS))
		possible_change_report(r, operation_describe(r->cluster->arena, op),
			"will take OPTIONS even for documented paths with further guards; remove OPTIONS from its methods if that is wrong");
}

static void model_review(struct review *r, struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations)
			operation_review(r, m, op);
		vec_foreach (const struct model_operation *, op, &p->hidden_operations)
			if (op->is_carved || op->has_guards_of_get)
				operation_review(r, m, op);
		if (!p->is_route && m->contract.has_partial_document)
			options_review(r, m, p);
	}
}

/* ---- what the gateway decides differently ---- */

static void removals_review(struct review *r, const struct header_rules *rules)
{
	for (size_t i = 0; rules && i < rules->remove.n; i++)
		if (str_ends(rules->remove.at[i], "*"))
			review_change(r,
				"headers.request.remove: \"%.128s\" will remove every header with that prefix; "
				"list the headers by name if the backend needs some of them",
				rules->remove.at[i]);
}

static void overrides_review(struct review *r, const struct contract_api *api,
	const struct contract_path *p, const struct contract_operation *post)
{
	const char *calls = arena_printf(r->cluster->arena, "POST %.200s", p->template);

	for (const struct contract_operation *op = p->operations;
		op < p->operations + p->n_operations; op++) {
		if (!(op->method & (METHOD_PUT | METHOD_PATCH | METHOD_DELETE)))
			continue;
		if (operation_is_judged(api, post) || operation_is_judged(api, op) ||
			!guards_are_shared((struct api_operation){ api, op },
				(struct api_operation){ api, post }))
			possible_change_report(r, calls,
				"will get 400 if _method or an override header names a method that is checked differently; "
				"make such clients send the real method");
		else if (!op->route)
			possible_change_report(r, calls,
				"will pass on headers such as X-HTTP-Method-Override, which the gateway removes now; "
				"check that the clients that send one mean it");
	}
}

static void calls_review(struct review *r, const struct contract_api *api,
	const struct contract_path *p, const struct contract_operation *op)
{
	removals_review(r, op->traffic->request_headers);
	if (op->method == METHOD_POST)
		overrides_review(r, api, p, op);
	if (api->keeps_slashes_from_services && operation_asks_service(api, op))
		review_change(r,
			"route %.200s: a path with %%2F will get 400, because the authorization service judges it; "
			"set encodedSlashes: true if that service decodes paths as the backend does, and otherwise false",
			p->template);
	if (!op->route && !api->has_partial_document && op->method == METHOD_GET &&
		op->traffic->cache_s > 0)
		possible_change_report(r, "documented operations with responseCache",
			"responses to calls with a cookie will be cached only if they are public or have s-maxage; "
			"set one of these, or remove Cookie from the requests");
}

void access_review(struct review *r, const struct inputs *in, const struct contract *compiled)
{
	struct arena *a = r->cluster->arena;
	struct toolkit_inputs inputs = build_inputs(in);
	struct toolkit_diagnostics *ignored = arena_alloc(a, sizeof(*ignored));
	const char *text = toolkit_contract_text(a, compiled);
	const struct contract *c = contract_load(a, text, strlen(text), &(struct err){ 0 });

	inputs.is_accepted_revision = true;
	for (size_t i = 0; i < inputs.n_documents; i++) {
		struct model *m = openapi_read(a, &inputs.documents[i], &inputs, ignored);

		if (m)
			model_review(r, m);
	}
	for (size_t i = 0; c && i < c->n_apis; i++) {
		const struct contract_api *api = &c->apis[i];

		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			for (size_t k = 0; k < p->n_operations; k++)
				calls_review(r, api, p, &p->operations[k]);
	}
}
