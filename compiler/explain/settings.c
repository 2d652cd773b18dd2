#include "compiler/explain/settings.h"

#include "compiler/setting/backends.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/http/header_rules.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- limits ---- */

/* Describes a rate limit, such as "gold, 100 a minute by address". Returns only the name if the
 * limit's values are unknown. */
static const char *period_text(struct arena *a, const struct policy *p)
{
	const char *unit = str_eq(p->time_unit, "min")	 ? "minute"
			   : str_eq(p->time_unit, "sec") ? "second"
							 : p->time_unit;

	return p->unit_time == 1 ? arena_printf(a, "%s %s", str_eq(unit, "hour") ? "an" : "a", unit)
				 : arena_printf(a, "in %lld %ss", (long long)p->unit_time, unit);
}

static const char *limit_text(const struct line_writer *w, enum policy_list list, const char *name)
{
	const struct policy *p = policies_get(w->subject->limits, list, name);
	const char *text;

	name = object_name(name);
	if (!p)
		return name;
	text = period_text(w->a, p);
	if (p->cost > 0)
		text = arena_printf(w->a, "calls or a cost of %lld %s", (long long)p->cost, text);
	/* An open operation has no token with claims, so its calls are counted by address. */
	if (p->per == POLICY_PER_CLAIM && !model_checks_credentials(w->subject->op))
		text = text_join(w->a, text, " by ", "address");
	else if (p->per != POLICY_PER_NOTHING)
		text = text_join(w->a, text, " by ", p->per_name ? p->per_name : "address");
	if (p->burst)
		text = arena_printf(w->a, "%s and %lld %s", text, (long long)p->burst->count,
			period_text(w->a, p->burst));
	return arena_printf(w->a, "%s, %lld %s%s%s", name, (long long)p->count, text,
		p->header || p->claim || p->address_first || p->n_overrides > 0
			? ", with conditions"
			: "",
		p->over_quota ? ", only counted" : "");
}

/* Adds the rate limits that apply besides the field rateLimits: the document's throttling tier and
 * the built-in limit. */
static void tiers_add(const struct line_writer *w)
{
	const struct model_tier *tier =
		w->subject->m->tier.name ? &w->subject->m->tier : &w->subject->op->tier;
	const char *user_header = w->subject->compiled->sign_in == SIGN_IN_REQUIRED
					  ? api_user_header(w->subject->api)
					  : NULL;

	if (tier->name)
		line_add(w, "rateLimits", limit_text(w, POLICY_RESOURCE, tier->name),
			place_text(w, tier->place));
	if (api_limits_callers(w->subject->api) && model_checks_credentials(w->subject->op))
		line_add(w, "rateLimits",
			text_join(w->a, limit_text(w, POLICY_SUBSCRIPTION, POLICY_DEFAULT), " by ",
				"caller"),
			"built in, unless the caller has a plan");
	if (api_limits_addresses(w->subject->api) && !w->subject->op->secured)
		line_add(w, "rateLimits",
			text_join(w->a, limit_text(w, POLICY_SUBSCRIPTION, POLICY_UNAUTHENTICATED),
				" by ", user_header ? user_header : "address"),
			"built in");
}

/* ---- settings ---- */

static bool value_has(const struct json *value, const struct json *part)
{
	if (json_is_array(value))
		json_foreach (element, value)
			if (json_equal(element, part))
				return true;
	return value && json_equal(value, part);
}

/* Narrows a merged value to one member, and its sources to those that have the member. */
static struct merged member_of(
	struct arena *a, const struct merged *whole, const struct json *member)
{
	struct merged part = { .value = member };

	vec_foreach (const struct setting_origin *, o, &whole->origins) {
		if (!json_get(o->value, json_key(member)))
			continue;
		struct setting_origin *copy = arena_alloc(a, sizeof(*copy));

		*copy = *o;
		copy->value = json_get(o->value, json_key(member));
		if (!o->place.is_field && json_get(o->place.at, json_key(member)))
			copy->place.at = json_get(o->place.at, json_key(member));
		vec_add(a, &part.origins, copy);
	}
	return part;
}

/* Adds a line for each part of a merged value, because the parts may have different sources. For
 * example, {a: {b: 1}, c: 2} gives "a.b: 1" and "c: 2". `path` is the position of v, such as "a.b",
 * and "" at first.
 *
 * If v is the value for the whole API, `overriding` may be the operation's own value. The parts
 * that it replaces get no line. */
static void parts_add(const struct line_writer *w, const struct setting_row *row, const char *path,
	struct merged v, const struct json *overriding)
{
	const bool is_by_entry = row->describe_entry && json_first(v.value);

	/* Split an object into its members, unless the whole field is {}, which gets a line. */
	if (json_is_object(v.value) && (*path || json_first(v.value))) {
		json_foreach (member, v.value)
			parts_add(w, row, text_join(w->a, path, ".", json_key(member)),
				member_of(w->a, &v, member),
				json_get(overriding, json_key(member)));
		return;
	}
	if (!v.value || overriding)
		return;
	/* Find the first source with the whole value. A list that has none, or whose entries the
	 * row describes, is shown element by element below. */
	vec_foreach (const struct setting_origin *, o, &v.origins)
		if (value_has(o->value, v.value) && !is_by_entry) {
			const char *text = value_text(w->a, v.value);

			line_add(w, row->field,
				row->describe_entry ? row->describe_entry(w, text)
						    : text_join(w->a, path, ": ", text),
				setting_origin_text(w, o));
			return;
		}
	json_foreach (element, v.value)
		parts_add(w, row, path, (struct merged){ element, v.origins }, NULL);
}

/* Adds a line for each Security whose tokens are not forwarded although forwardToken is set. */
static void withheld_tokens_add(const struct line_writer *w)
{
	const struct contract_operation *compiled = w->subject->compiled;
	const char *previous = NULL;

	for (size_t i = 0; i < compiled->n_issuers; i++) {
		const char *security = w->subject->contract->issuers[compiled->issuers[i]].security;

		if (!str_eq(security, previous) &&
			!api_forwards_tokens_of(w->subject->api, security))
			line_add(w, "forwardToken",
				arena_printf(w->a, "not for %s", object_name(security)),
				"a shared Security, which needs an APIPolicy");
		previous = security;
	}
}

void describe_value(const struct line_writer *w, const struct setting_row *row)
{
	struct merged own = { 0 };

	/* `levels` is a bit mask of where the setting may appear. The operation's value hides the
	 * root's, unless the two are added together. */
	if (row->levels & 1U << EXTENSION_AT_OPERATION)
		own = setting_merge(w->subject->m, w->subject->op, row);
	if (row->levels & 1U << EXTENSION_AT_ROOT)
		parts_add(w, row, "", root_merge(w, row),
			row->merge == MERGE_ADDS ? NULL : own.value);
	if (!(row->levels & SETTING_JOINS_ROUTE)) {
		parts_add(w, row, "", own, NULL);
		return;
	}
	vec_foreach (const struct setting_origin *, o, &own.origins)
		parts_add(w, row, "", (struct merged){ o->value, own.origins }, NULL);
}

void describe_elsewhere(const struct line_writer *w UNUSED, const struct setting_row *row UNUSED)
{
}

/* Without a timeout of the operation, the backend's applies, which backends_add shows. */
void describe_timeout(const struct line_writer *w, const struct setting_row *row)
{
	if (w->subject->compiled->timeout_ms > 0)
		describe_value(w, row);
}

void describe_retries(const struct line_writer *w, const struct setting_row *row)
{
	if (w->subject->compiled->attempts > 0)
		describe_value(w, row);
}

void describe_retry_on(const struct line_writer *w, const struct setting_row *row)
{
	const struct model_operation *op = w->subject->op;
	const bool backend_has_its_own =
		op->contract.traffic->retry_codes.n == 0 && op->production &&
		op->production->contract.retry_codes.at != w->subject->m->retry_on.at;

	if (backends_are_retried(op, op->production) && !backend_has_its_own)
		describe_value(w, row);
}

void describe_breaker(const struct line_writer *w, const struct setting_row *row)
{
	const struct model_endpoint *e = w->subject->op->production;

	/* A policy's default may have yielded to the backend's own breaker. */
	if (!e || e->contract.breaker == w->subject->m->breaker)
		describe_value(w, row);
}

void describe_sign_in(const struct line_writer *w, const struct setting_row *row)
{
	/* A policy may have cancelled the setting. */
	if (w->subject->compiled->sign_in != SIGN_IN_UNSET)
		describe_value(w, row);
}

const char *describe_limit(const struct line_writer *w, const char *name)
{
	const struct policy *p = policies_get(w->subject->limits, POLICY_RESOURCE, name);
	const char *text = limit_text(w, POLICY_RESOURCE, name);

	if (p && p->counting == POLICY_COUNTS_TOGETHER)
		return text_join(w->a, text, ", ", "counted together");
	return text;
}

void describe_both_levels(const struct line_writer *w, const struct setting_row *row)
{
	parts_add(w, row, "", root_merge(w, row), NULL);
	parts_add(w, row, "", setting_merge(w->subject->m, w->subject->op, row), NULL);
}

void describe_nearest_level(const struct line_writer *w, const struct setting_row *row)
{
	const struct merged own = setting_merge(w->subject->m, w->subject->op, row);

	parts_add(w, row, "", own.value ? own : root_merge(w, row), NULL);
}

void describe_headers(const struct line_writer *w, const struct setting_row *row)
{
	const struct header_rules *rules = w->subject->compiled->traffic->request_headers;
	struct model *m = w->subject->m;
	const bool has_own = setting_origins(m, w->subject->op, row).n > 0;

	/* An operation's merged value includes the root's. */
	parts_add(w, row, "", has_own ? setting_merge(m, w->subject->op, row) : root_merge(w, row),
		NULL);
	for (size_t i = 0; rules && i < rules->withheld.n; i++)
		line_add(w, row->field,
			arena_printf(w->a, "request.remove: %s", rules->withheld.at[i]),
			"filled by the gateway on another operation of the backend");
}

/* Shows the extension under its own name if it applies, as released versions do. */
void describe_cache(const struct line_writer *w, const struct setting_row *row)
{
	const struct vec origins = root_merge(w, row).origins;
	const struct setting_origin *first = origins.n > 0 ? origins.at[0] : NULL;

	if (first && !first->policy && !first->place.is_field &&
		!setting_source(w->subject->m, w->subject->op, row).at)
		line_add(w, row->name, value_text(w->a, first->place.at),
			place_text(w, first->place));
	else
		describe_value(w, row);
}

void describe_limits(const struct line_writer *w, const struct setting_row *row)
{
	describe_value(w, row);
	tiers_add(w);
}

void describe_authorization(const struct line_writer *w, const struct setting_row *row)
{
	const struct contract_api *api = w->subject->api;
	const struct contract_authorization *second = api->second_authorization;

	if (service_is_skipped(api, w->subject->compiled, api->authorization))
		return;
	describe_value(w, row);
	if (second && !service_is_skipped(api, w->subject->compiled, second))
		line_add(w, row->field, arena_printf(w->a, "second service: %s", second->url),
			place_text(w, setting_source(w->subject->m, NULL, row)));
}

void describe_forward_token(const struct line_writer *w, const struct setting_row *row)
{
	describe_value(w, row);
	if (w->subject->compiled->traffic->forwards_token)
		withheld_tokens_add(w);
}

void describe_validation(const struct line_writer *w, const struct setting_row *row)
{
	if (!w->subject->op->route)
		describe_value(w, row);
	else if (root_merge(w, row).value)
		line_add(w, row->field, "none", "a route has no schemas");
}
