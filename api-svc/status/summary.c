#include "api-svc/status/summary.h"

#include "api-svc/status/route_summary.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

enum {
	MAX_NAMES = 8, /* names shown in one field of status.summary */
};

/* The contents of status.summary. The JSON objects are used as sets, with names as keys. */
struct summary {
	struct arena *a;
	struct json *securities, *modes, *limits;
	int n_open;
};

static void name_add(struct arena *a, struct json *set, const char *name)
{
	if (name && !json_get(set, name))
		json_set_bool(a, set, json_len(set) < MAX_NAMES ? name : "...", true);
}

static const char *names_text(struct arena *a, const struct json *set)
{
	const char *text = NULL;

	json_foreach (name, set)
		text = text ? arena_printf(a, "%s,%s", text, json_key(name)) : json_key(name);
	return text ? text : "none";
}

static void limits_add(struct summary *s, struct tier tier, const struct tiers *list)
{
	name_add(s->a, s->limits, tier.name);
	for (size_t i = 0; i < list->n; i++)
		name_add(s->a, s->limits, list->at[i].name);
}

static void operation_add(
	struct summary *s, const struct contract_api *api, const struct contract_operation *op)
{
	static const char *const modes[] = { [VALIDATION_COMPATIBLE] = "cluster",
		[VALIDATION_REPORT] = "report",
		[VALIDATION_ENFORCE] = "enforce",
		[VALIDATION_NONE] = NULL };

	s->n_open += operation_is_open(op);
	if (op->request || op->n_parameters > 0)
		name_add(s->a, s->modes, modes[op->applied_validation.requests]);
	if (api_limits_callers(api) && operation_checks_credentials(op))
		name_add(s->a, s->limits, POLICY_DEFAULT);
	if (api_limits_addresses(api) && !op->secured)
		name_add(s->a, s->limits, POLICY_UNAUTHENTICATED);
	limits_add(s, op->tier, &op->rate_limits);
}

static struct json *summary_of(struct arena *a, const struct contract *c)
{
	struct summary s = { a, json_object(a), json_object(a), json_object(a), 0 };
	struct json *summary;

	for (size_t i = 0; i < c->n_issuers; i++)
		name_add(a, s.securities, c->issuers[i].security);
	for (size_t i = 0; i < c->n_schemes; i++)
		name_add(a, s.securities, c->schemes[i].security);
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++) {
		limits_add(&s, api->tier, &api->rate_limits);
		for (size_t i = 0; i < api->n_paths; i++)
			for (size_t k = 0; k < api->paths[i].n_operations; k++)
				operation_add(&s, api, &api->paths[i].operations[k]);
	}
	summary = json_prune(
		json_format(a, "{'security':%s,'openOperations':%d,'validation':%s,'limits':%s}",
			names_text(a, s.securities), s.n_open, names_text(a, s.modes),
			names_text(a, s.limits)));
	route_summary_add(a, c, summary);
	return summary;
}

void summary_record(struct plan *p, const struct contract *c, bool rolled_out)
{
	if (!rolled_out)
		json_set(p->arena, p->status, "summary",
			json_dup(p->arena, json_path(p->world->root, "status", "summary", NULL)));
	else if (c)
		json_set(p->arena, p->status, "summary", summary_of(p->arena, c));
}
