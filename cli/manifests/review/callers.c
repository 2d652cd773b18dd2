#include "cli/manifests/review/callers.h"

#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/deleted_security.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "cli/manifests/review/findings.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

void callers_review_security(struct review *r, const struct security *s)
{
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (s->type == SECURITY_JWT && security_entry_has_default_audience(e))
			review_change(r,
				"%s: has no audience, so tokens that name one will get 401; set audience to the aud of your tokens, or %s",
				e->path,
				e->issuer
					? arena_printf(r->arena,
						  "keep accepting all with claims: {iss: [\"%s\"]}",
						  e->issuer)
					: "set claims to values that they have");
}

static void scopes_review(struct review *r, const struct inputs *in)
{
	const char *image = in->api.image ? in->api.image : json_get_str(in->rollback.entry, "ref");
	const char *operation = in->scan.unconfirmed_scopes;

	if (operation && image)
		review_change(r,
			"image %s: callers of %s will need all listed scopes instead of one; pin an image whose document has x-wso2-scopes: any, or x-wso2-scopes: all to confirm this",
			image, operation);
	else if (operation)
		review_change(r,
			"%s: callers will need all listed scopes instead of one; add x-wso2-scopes: any to the document, or x-wso2-scopes: all to confirm this",
			operation);
}

static bool operation_refuses_issued_keys(
	const struct contract *c, const struct contract_operation *op)
{
	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *needed = &op->requirements[i];
		const struct contract_scheme *s =
			needed->n_schemes > 0 ? &c->schemes[needed->schemes[0]] : NULL;

		if (s && s->type == SCHEME_API_KEY && !s->has_consumers && needed->scopes.n > 0)
			return true;
	}
	return false;
}

static void issued_keys_review(
	struct review *r, const struct contract *c, const struct contract_api *api)
{
	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++)
			if (operation_refuses_issued_keys(c, &p->operations[i]))
				review_change(r,
					"%s %.200s: issued API keys will get 403, because their scheme lists scopes; remove those scopes, or give the operation a rule with scopes: []",
					method_name(p->operations[i].method), p->template);
}

static void deletions_review(struct review *r, const struct inputs *in, struct vec securities)
{
	vec_foreach (const char *, name, &securities)
		if (security_is_deleted(in, name))
			review_change(r,
				"the gateway still runs on the deleted Security \"%s\", whose callers will get 503; create it again, or name another one",
				name);
}

static bool contract_has_ranges(const struct contract *c)
{
	for (size_t i = 0; i < c->n_apis; i++)
		if (c->apis[i].source_ranges)
			return true;
	return c->n_operation_ranges > 0;
}

void callers_review_api(struct review *r, const struct inputs *in, const struct contract *contract)
{
	scopes_review(r, in);
	for (size_t i = 0; contract && i < contract->n_apis; i++)
		issued_keys_review(r, contract, &contract->apis[i]);
	deletions_review(r, in, deny_lists_securities(in));
	deletions_review(r, in, credentials_recorded(in->world));
	if (contract && contract_has_ranges(contract) && serving_pods(in).checks_peer)
		review_change(r,
			"sourceRanges: the connection's address will have to pass, too; set trustedProxies in ConfigMap controller-config to the number of proxies in front of the gateways, or to 0");
}
