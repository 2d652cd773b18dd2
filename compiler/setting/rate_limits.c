#include "compiler/setting/rate_limits.h"

#include "compiler/setting/value.h"
#include "gateway/core/http/header_rules.h"
#include "lib/api/apipolicy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void rate_limits_skip_built_in(struct model *m)
{
	m->contract.skips_caller_limit = true;
	m->contract.skips_address_limit = true;
}

bool rate_limits_contain(const struct tiers *list, const char *name)
{
	for (size_t i = 0; i < list->n; i++)
		if (str_eq(list->at[i].name, name))
			return true;
	return false;
}

static void name_read(const struct setting *s, struct place p, struct tiers *list)
{
	struct model_tier *named = arena_alloc(s->r->a, sizeof(*named));
	const char *name = json_str(p.at);

	if (str_empty(name) || strlen(name) > CONTRACT_MAX_TEXT ||
		(api_policy_object(name) && !s->r->is_after_policies)) {
		reader_refuse(s->r, "InvalidRateLimit", p, "expected the name of a RateLimiting");
		return;
	}
	if (str_eq(name, "Unlimited") || rate_limits_contain(list, name))
		return;
	*named = (struct model_tier){ name, p };
	vec_add(s->r->a, &s->m->rate_limits, named);
	list->at[list->n++].name = name;
}

void rate_limits_read(const struct setting *s)
{
	struct tiers *list = s->op ? &s->op->contract.rate_limits : &s->m->contract.rate_limits;
	const size_t max = s->r->is_after_policies ? LIMITS_MAX_OF_API : LIMITS_MAX_LISTED;
	size_t i = 0;

	if (!json_is_array(s->p.at) || json_len(s->p.at) > max) {
		reader_refuse(s->r, "InvalidRateLimit", s->p,
			"expected a list with the names of at most %d RateLimitings",
			LIMITS_MAX_LISTED);
		return;
	}
	if (!s->op && !s->r->is_after_policies)
		s->m->contract.replaces_default_limits = true;
	*list = (struct tiers){ .at = arena_alloc(s->r->a, max * sizeof(*list->at)) };
	json_foreach (v, s->p.at)
		name_read(s, place_element(s->r, s->p, i++, v), list);
}

void rate_limits_read_cost(const struct setting *s)
{
	static const char *const known[] = { "format", "header", NULL };
	const struct place format = place_get(s->r, s->p, "format");
	const struct place header = place_get(s->r, s->p, "header");
	const char *name = json_str(header.at);

	if (!value_is_object(s->r, s->p, known))
		return;
	if (!format.at == !header.at)
		value_refuse(s->r, s->p, "either {format: llm} or {header: NAME}");
	else if (format.at && !str_eq(json_str(format.at), "llm"))
		value_refuse(s->r, format, "llm");
	else if (header.at && (!name || header_rule_name_error(name, HEADER_CHANGE_IN_RESPONSE)))
		value_refuse(s->r, header,
			"the name of a header that is not reserved, such as X-Credits");
	s->m->contract.cost = name ? COST_IN_HEADER : COST_IN_LLM_BODY;
	s->m->contract.cost_header = str_lower(s->r->a, name);
}
