#include "cli/manifests/review/guards.h"

#include "api-svc/expose/serving_pods.h"
#include "api-svc/image/build.h"
#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/release.h"
#include "compiler/document/openapi.h"
#include "compiler/guard/rules.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"

#define CODE "ChangedByUpgrade"

static void bindings_review(struct review *r, struct arena *a, const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->securities && securities_are_general(m, op) && op->security &&
				op->security->is_bound)
				review_add(r, TOOLKIT_WARNING, CODE,
					arena_printf(a,
						"after the upgrade, %s accepts only those Securities of the rule for \"*\" that its schemes bind; "
						"if it needs the others, list them in a rule for that operation",
						operation_describe(a, op)));
}

static void documents_review(struct review *r, const struct inputs *in)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_inputs inputs = build_inputs(in);
	struct toolkit_diagnostics ignored = { 0 };

	inputs.is_accepted_revision = true;
	for (size_t i = 0; i < inputs.n_documents; i++) {
		const struct model *m = openapi_read(a, &inputs.documents[i], &inputs, &ignored);

		if (m)
			bindings_review(r, a, m);
	}
}

static bool operation_has_identity_from_claim(const struct contract_operation *op)
{
	const struct header_rules *rules = op->traffic->request_headers;

	for (size_t i = 0; rules && i < rules->n_from_claims; i++)
		if (header_identity_family(span_of(rules->from_claims[i].name)) != IDENTITY_NONE)
			return true;
	return false;
}

static void path_review(struct review *r, const struct contract_api *api,
	const struct contract_path *p, bool trusts_proxy)
{
	if (p->methods & METHOD_POST && api_asks_opa(api))
		review_add(r, TOOLKIT_WARNING, CODE,
			"after the upgrade, a POST gets 400 if the field _method of its body names another method than OPA has judged; "
			"let such clients send the real method");
	for (size_t i = 0; trusts_proxy && i < p->n_operations; i++)
		if (operation_has_identity_from_claim(&p->operations[i]))
			review_add(r, TOOLKIT_WARNING, CODE,
				"after the upgrade, the identity headers of a family that fromClaims names are removed, even if the proxy in front sets them; "
				"take those that the backend needs from claims, too");
}

void guards_review(struct review *r, const struct inputs *in, const struct contract *c)
{
	if (!release_is_previous(r->cluster))
		return;
	const struct serving_pods pods = serving_pods(in);

	documents_review(r, in);
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			path_review(r, api, &api->paths[i], pods.trusts_proxy && !pods.checks_peer);
}
