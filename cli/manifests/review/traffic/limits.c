#include "cli/manifests/review/traffic/limits.h"

#include "api-svc/image/build.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "compiler/compile/limit.h"
#include "compiler/openapi/reader.h"
#include "gateway/core/contract/contract.h"

/* The previous release gives the consumers of an unknown plan a built-in limit. */
static void plans_review(struct review *r, const struct inputs *in, const struct contract *c)
{
	const struct toolkit_inputs inputs = build_inputs(in);
	struct toolkit_diagnostics found = { 0 };
	struct reader whole = { .a = r->cluster->arena, .diagnostics = &found, .document = "" };

	limits_check_plans(&whole, &inputs, c);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		review_change(r, "Security \"%s\": after the upgrade, %s", d->path, d->message);
}

static void condition_review(struct review *r, const struct limit *limit)
{
	if (limit && limit->claim)
		review_possible_change(r,
			"RateLimiting \"%s\": its condition on the claim %.128s will also apply to opaque tokens, which may then get 429; "
			"raise or remove the limit if it does not suit those callers",
			limit->name, limit->claim);
}

static void tiers_review(struct review *r, const struct tier *tier, const struct tiers *listed)
{
	condition_review(r, tier->limit);
	for (size_t i = 0; i < listed->n; i++)
		condition_review(r, listed->at[i].limit);
}

static bool operation_accepts_opaque_tokens(
	const struct contract *c, const struct contract_operation *op)
{
	for (size_t i = 0; i < op->n_schemes; i++)
		if (c->schemes[op->schemes[i]].type == SCHEME_OAUTH)
			return true;
	return false;
}

static void conditions_review(
	struct review *r, const struct contract *c, const struct contract_api *api)
{
	bool has_opaque_tokens = false;

	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++) {
			const struct contract_operation *op = &p->operations[i];

			if (!operation_accepts_opaque_tokens(c, op))
				continue;
			has_opaque_tokens = true;
			tiers_review(r, &op->tier, &op->rate_limits);
		}
	if (!has_opaque_tokens)
		return;
	tiers_review(r, &api->tier, &api->rate_limits);
	/* A key manager may name any tier of an application or a subscription. */
	for (enum limit_list list = LIMIT_APPLICATION; list < LIMIT_LISTS; list++)
		for (size_t i = 0; i < c->limits.n[list]; i++)
			condition_review(r, &c->limits.lists[list][i]);
}

void limits_review(struct review *r, const struct inputs *in, const struct contract *c)
{
	plans_review(r, in, c);
	for (size_t i = 0; i < c->n_apis; i++)
		conditions_review(r, c, &c->apis[i]);
}
