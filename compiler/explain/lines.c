/* Writes the lines that the command `explain` prints for an operation. Values come from the
 * contract (the gateway's compiled configuration) or from the merged settings. Sources come from
 * the model, which records where each value was written: in a line of a document, a field of the
 * API or an APIPolicy. `op` is the operation in the model, and `compiled` is the same operation in
 * the contract. */
#include "compiler/explain/lines.h"

#include "compiler/guard/rules.h"
#include "compiler/policy/apply.h"
#include "compiler/policy/closure.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/security.h"
#include "compiler/setting/sign_in.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/forward.h"
#include "gateway/core/http/header_rules.h"
#include "lib/api/apipolicy.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/lines.h"

struct line_writer {
	struct arena *a;
	const struct explained *subject;
	struct reader *r;
	struct place root;
	struct json *lines;
};

static void line_add(
	const struct line_writer *w, const char *name, const char *value, const char *source)
{
	json_add(w->lines,
		json_format(w->a, "{'name':%s,'value':%s,'source':%s}", name, value, source));
}

static const char *text_join(
	struct arena *a, const char *head, const char *separator, const char *more)
{
	return *head ? arena_printf(a, "%s%s%s", head, separator, more) : more;
}

static const char *words_text(struct arena *a, struct contract_words words, const char *separator)
{
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	for (size_t i = 0; i < words.n; i++) {
		str_add(&text, text.len > 0 ? separator : "");
		str_add(&text, words.at[i]);
	}
	return text.ptr;
}

static const char *value_text(struct arena *a, const struct json *v)
{
	struct str text;

	if (!json_is_array(v))
		return str_empty(json_str(v)) ? json_text(a, v) : json_str(v);
	str_init(&text, a, JSON_MAX_TEXT);
	json_foreach (element, v) {
		str_add(&text, text.len > 0 ? ", " : "");
		str_add(&text, value_text(a, element));
	}
	return text.len > 0 ? text.ptr : json_text(a, v);
}

/* ---- sources ---- */

static const char *place_text(const struct line_writer *w, struct place p)
{
	const char *file = yaml_source(w->r->lines, p.at);

	if (p.is_field)
		return place_settle(w->r, p).path;
	return arena_printf(
		w->a, "%s:%zu", file ? file : w->r->document, yaml_line(w->r->lines, p.at));
}

static const char *origin_text(const struct line_writer *w, const struct setting_origin *o)
{
	if (o->policy)
		return arena_printf(w->a, "APIPolicy %s, %s", o->policy,
			o->is_default ? "default" : "override");
	if (o->rule && (o->rule->is_route || o->rule->is_derived))
		return o->rule->place.path;
	if (o->rule)
		return arena_printf(w->a, "%s, %s", o->rule->place.path,
			value_text(w->a, json_get(o->rule->place.at, "match")));
	return place_text(w, o->place);
}

/* Returns the root's merged value. It is merged only once, because many policies make that costly.
 */
static struct merged root_merge(const struct line_writer *w, const struct setting_row *row)
{
	const uintptr_t key = (uintptr_t)row;
	struct merged *root = map_get(w->subject->root_values, MAP_KEY(key));

	if (!root) {
		root = arena_alloc(w->a, sizeof(*root));
		*root = setting_merge(w->subject->m, NULL, row);
		map_set(w->a, w->subject->root_values, MAP_KEY(key), root);
	}
	return *root;
}

/* Describes the source with the highest precedence for a setting of op, or of the root if op is
 * NULL. */
static const char *source_text(const struct line_writer *w, const struct model_operation *op,
	const char *extension, const char *otherwise)
{
	const struct setting_row *row = setting_row_get(w->subject->m, extension);
	const struct vec origins =
		(op ? setting_merge(w->subject->m, op, row) : root_merge(w, row)).origins;

	return origins.n > 0 ? origin_text(w, origins.at[0]) : otherwise;
}

/* Strips the prefix of an object that belongs to an APIPolicy, which the source already names. */
static const char *object_name(const char *name)
{
	return api_policy_object(name) ? api_policy_object(name) : name;
}

/* ---- access ---- */

static const char *issuer_text(struct arena *a, const struct contract_issuer *issuer)
{
	const char *text = object_name(issuer->security);

	if (issuer->audience)
		text = text_join(a, text, ", audience ", issuer->audience);
	for (size_t i = 0; i < issuer->claims.n; i++)
		text = arena_printf(a, "%s, %s %s", text, issuer->claims.at[i].name,
			words_text(a, issuer->claims.at[i].values, "|"));
	return text;
}

/* Describes the credentials that the operation accepts, joined by "or" and "and". */
static const char *security_text(const struct line_writer *w)
{
	const struct contract_operation *compiled = w->subject->compiled;
	const struct contract *c = w->subject->contract;
	const char *text = "";

	for (size_t i = 0; i < compiled->n_requirements; i++) {
		const struct contract_requirement *r = &compiled->requirements[i];
		const struct contract_requirement *previous = i > 0 ? r - 1 : NULL;
		/* Within one entry of `security`, an API key is needed in addition to the other
		 * schemes. Everything else is an alternative. */
		const bool is_also_needed =
			i > 0 && r->entry == previous->entry && (r->is_key || previous->is_key);
		const char *one = "";

		for (size_t k = 0; k < r->n_issuers; k++)
			one = text_join(
				w->a, one, " or ", issuer_text(w->a, &c->issuers[r->issuers[k]]));
		/* List the API key schemes if the requirement is for a key, and the other schemes
		 * if it is not. */
		for (size_t k = 0; k < r->n_schemes; k++)
			if (r->is_key == (c->schemes[r->schemes[k]].type == SCHEME_API_KEY))
				one = text_join(w->a, one, " or ",
					object_name(c->schemes[r->schemes[k]].security));
		if (!*one)
			continue;
		/* The line "scopes" lists all scopes of the operation. Name this requirement's own
		 * scopes only if it has fewer. */
		if (r->scopes.n < compiled->n_scopes)
			one = arena_printf(w->a, "%s (scopes: %s)", one,
				r->scopes.n > 0 ? words_text(w->a, r->scopes, ", ") : "none");
		text = text_join(w->a, text, is_also_needed ? " and " : " or ", one);
	}
	return compiled->optional ? text_join(w->a, text, " or ", "a client certificate") : text;
}

/* Looks up the key `own` in the operation. If it is absent, looks up the key `inherited`, first in
 * the operation and then in the document's root. */
static struct place nearest_key(const struct line_writer *w, const char *own, const char *inherited)
{
	const struct place p = place_get(w->r, w->subject->op->place,
		json_get(w->subject->op->place.at, own) ? own : inherited);

	return p.at ? p : place_get(w->r, w->root, inherited);
}

static void scopes_add(const struct line_writer *w)
{
	const struct contract_operation *compiled = w->subject->compiled;
	const struct model_operation *op = w->subject->op;
	const char *source = source_text(
		w, op, "x-apim-scopes", place_text(w, nearest_key(w, "x-scope", "security")));

	if (setting_joins_route(op, guard_find_rule(op, "scopes", NULL), "scopes"))
		source = text_join(w->a, op->route->rule.place.path, " and ", source);
	if (compiled->n_scopes > 0)
		line_add(w, "scopes",
			words_text(w->a,
				(struct contract_words){ compiled->scopes, compiled->n_scopes },
				compiled->all_scopes ? " and " : " or "),
			source);
}

/* Adds the lines about the operation's credentials and scopes. */
static void access_add(const struct line_writer *w)
{
	static const char disable_key[] = "x-wso2-disable-security";
	const struct contract_operation *compiled = w->subject->compiled;
	const struct model_operation *op = w->subject->op;
	const char *source =
		op->security ? place_text(w, op->security->place) : "the default Security";

	if (!op->secured || operation_lacks_sign_in(w->subject->api, compiled)) {
		if (compiled->sign_in == SIGN_IN_REQUIRED)
			line_add(w, "security",
				api_uses_forward_auth(w->subject->api)
					? "a sign-in"
					: "refuses all calls: no sign-in service",
				source_text(w, op, EXTENSION_SIGN_IN, ""));
		else
			line_add(w, "security", "open",
				source_text(w, op, disable_key,
					place_text(w, nearest_key(w, "x-auth-type", disable_key))));
		if (compiled->identifies_callers)
			line_add(w, "identifyCallers", security_text(w),
				source_text(w, op, "x-apim-identify-callers", ""));
		scopes_add(w);
		return;
	}
	/* If the default Security comes from an APIPolicy, name that policy as the source. */
	if (policy_of_default_security(w->subject->m))
		for (size_t i = 0; i < compiled->n_issuers; i++)
			if (api_policy_object(
				    w->subject->contract->issuers[compiled->issuers[i]].security))
				source = arena_printf(w->a, "APIPolicy %s, default",
					policy_of_default_security(w->subject->m));
	line_add(w, "security", security_text(w),
		source_text(w, op->securities ? op : NULL, "x-apim-security", source));
	/* The operation is secured. If the API itself does not require that, an APIPolicy has
	 * closed it. */
	if (!security_is_required(w->subject->m, op))
		line_add(w, "open", "false", policy_closer(w->subject->m, op));
	scopes_add(w);
}

/* ---- limits ---- */

/* Describes a rate limit, such as "gold, 100 a minute by address". Returns only the name if the
 * limit's values are unknown. */
static const char *limit_text(const struct line_writer *w, enum policy_list list, const char *name)
{
	const struct policy *p = policies_get(w->subject->limits, list, name);
	const char *text, *unit;

	name = object_name(name);
	if (!p)
		return name;
	unit = str_eq(p->time_unit, "min")   ? "minute"
	       : str_eq(p->time_unit, "sec") ? "second"
					     : p->time_unit;
	text = p->unit_time == 1
		       ? arena_printf(w->a, "%s %s", str_eq(unit, "hour") ? "an" : "a", unit)
		       : arena_printf(w->a, "in %lld %ss", (long long)p->unit_time, unit);
	if (p->cost > 0)
		text = arena_printf(w->a, "calls or a cost of %lld %s", (long long)p->cost, text);
	/* An open operation has no token with claims, so its calls are counted by address. */
	if (p->per == POLICY_PER_CLAIM && !model_checks_credentials(w->subject->op))
		text = text_join(w->a, text, " by ", "address");
	else if (p->per != POLICY_PER_NOTHING)
		text = text_join(w->a, text, " by ", p->per_name ? p->per_name : "address");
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
				origin_text(w, o));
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

/* Adds the defaults of an API without a document, unless a field or a policy replaces them. */
static void stub_defaults_add(const struct line_writer *w)
{
	struct model *m = w->subject->m;

	for (size_t i = 0; m->is_stub && i < m->n_settings; i++) {
		const struct setting_row *row = &m->settings[i];
		const char *value = row->defaults.without_document;

		if (value && !row->defaults.apply_without_document && !root_merge(w, row).value)
			line_add(w, row->field, value, "the default without a document");
	}
}

/* Adds the settings that do not come from a field of the API. */
static void others_add(const struct line_writer *w)
{
	static const char *const of_root[] = { "x-wso2-mutual-ssl", "x-wso2-transports" };
	const struct explained *subject = w->subject;
	const struct contract_validation modes =
		validation_of(&subject->m->contract, &subject->op->contract);
	const struct model_script *hooks[] = { subject->m->hooks.request,
		subject->op->hooks.request, subject->op->hooks.response,
		subject->m->hooks.response };
	const size_t n_request_hooks = 2; /* they come first in `hooks` */
	const bool has_schemas = !subject->op->route;

	if (has_schemas && subject->settings->validate_requests &&
		modes.requests == VALIDATION_COMPATIBLE)
		line_add(w, "validation", "requests: on", "apim-config, enableRequestValidation");
	if (has_schemas && subject->settings->validate_responses &&
		modes.responses == VALIDATION_COMPATIBLE)
		line_add(w, "validation", "responses: on", "apim-config, enableResponseValidation");
	for (size_t i = 0; i < ARRAY_LEN(hooks); i++)
		if (hooks[i])
			line_add(w, "hook", i < n_request_hooks ? "request" : "response",
				place_text(w, hooks[i]->place));
	for (size_t i = 0; i < ARRAY_LEN(of_root); i++) {
		const struct place p = place_get(w->r, w->root, of_root[i]);

		if (p.at)
			line_add(w, of_root[i], value_text(w->a, p.at), place_text(w, p));
	}
}

static void backends_add(const struct line_writer *w)
{
	const struct contract *c = w->subject->contract;
	const struct verdict any_call = { .forward = span_of(w->subject->op->template),
		.operation = w->subject->compiled };
	const struct contract_endpoint *e;
	const char *source;

	if (!w->subject->op->production) {
		line_add(w, "backend",
			w->subject->op->is_mocked ? "the document's examples" : "only a sandbox",
			place_text(w, w->subject->op->place));
		return;
	}
	e = &c->endpoints[w->subject->compiled->endpoint];
	source = place_text(w, w->subject->op->production->place);
	/* The backend's timeout and retries apply only if the operation has none of its own. */
	if (e->timeout_ms > 0 && w->subject->compiled->timeout_ms == 0)
		line_add(w, "timeoutSeconds", arena_printf(w->a, "%g", e->timeout_ms / 1000.0),
			source);
	if (e->retries > 0 && w->subject->compiled->attempts == 0)
		line_add(w, "retries", arena_printf(w->a, "%u", e->retries), source);
	for (size_t i = 0; i < e->n_urls; i++) {
		const struct contract_target *t = &c->targets[e->targets[i]];
		const struct model_target *written = w->subject->op->production->targets.at[i];
		const struct span target = verdict_backend_target(
			w->a, w->subject->call ? w->subject->call : &any_call, t);
		const char *text = arena_printf(w->a, "%s://%s%.*s", t->tls ? "https" : "http",
			t->authority, (int)target.n, target.at);

		if (e->n_weights > 1)
			text = arena_printf(w->a, "%s, weight %u", text, e->weights[i]);
		/* A "when" sends the calls with a certain header to the URL with that index. */
		for (size_t k = 0; k < e->n_whens; k++)
			if (e->whens[k].url == i)
				text = text_join(
					w->a, text, ", for the header ", e->whens[k].header);
		/* If the URL in use is not the written one, a variable has overridden it. */
		line_add(w, "backend", text,
			written->url && !str_eq(written->url, e->urls[i])
				? "spec.environmentVariables"
				: source);
	}
}

struct json *explained_lines(const struct explained *subject)
{
	const struct model_route *route = subject->op->route;
	struct reader *r = &subject->m->reader;
	const struct line_writer w = { r->a, subject, r, { .path = "", .at = r->root },
		json_array(r->a) };

	line_add(&w, route ? "route" : "operation", route ? route->name : subject->op->id,
		place_text(&w, subject->op->place));
	if (route && route->takes_undocumented)
		line_add(&w, "undocumented", "true", place_text(&w, subject->op->place));
	if (!subject->compiled) {
		line_add(&w, "hidden", "true", source_text(&w, subject->op, "x-apim-hidden", ""));
		return w.lines;
	}
	access_add(&w);
	for (size_t i = 0; i < subject->m->n_settings; i++) {
		const struct setting_row *row = &subject->m->settings[i];

		if (row->describe)
			row->describe(&w, row);
		else if (row->field)
			describe_value(&w, row);
	}
	stub_defaults_add(&w);
	others_add(&w);
	if (!subject->compiled->fixed_response)
		backends_add(&w);
	return w.lines;
}
