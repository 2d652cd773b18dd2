#include "compiler/policy/precedence.h"

#include <strings.h>

#include "compiler/policy/attached.h"
#include "compiler/policy/displaced.h"
#include "compiler/setting/merge.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void precedence_record_changes(const struct policy_subject *s, const struct model_policy *p,
	const struct json *before, const struct json *after)
{
	struct vec differences = { 0 };

	policy_differences(
		s->m->reader.a, s->path, s->row->merge == MERGE_ADDS, before, after, &differences);
	vec_foreach (const struct policy_difference *, d, &differences) {
		policy_add_change(s->m, p, d->text);
		if (d->is_loss && !p->is_report)
			reader_warn(&s->m->reader, "OverriddenByPolicy", s->source, IS_OVERRIDDEN,
				p->name, d->text);
	}
}

/* Replaces the merged value, and records the difference as a change by policy p. */
static void merged_update(const struct policy_subject *s, const struct model_policy *p,
	const struct json *after, struct merged *ret)
{
	if (s->path)
		precedence_record_changes(s, p, ret->value, after);
	ret->value = after;
}

/* Records the policy as a source and returns its value, or NULL if it has none. */
static const struct json *origin_add(const struct policy_subject *s, const struct model_policy *p,
	bool is_default, struct merged *ret)
{
	const struct json *value = json_get(is_default ? p->defaults : p->overrides, s->row->field);
	struct setting_origin *o;

	if (!value)
		return NULL;
	o = arena_alloc(s->m->reader.a, sizeof(*o));
	*o = (struct setting_origin){ .value = value,
		.policy = p->name,
		.is_default = is_default || str_eq(p->pinned_default, s->row->field) };
	vec_add(s->m->reader.a, &ret->origins, o);
	return value;
}

/* Applies the policies' overrides on top of the API's own value, which is in ret->value. */
static void overrides_merge(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct json *own = ret->value, *overrides = NULL;
	struct arena *a = s->m->reader.a;
	const struct model_policy *p;

	if (s->row->find_adding_policy && s->row->find_adding_policy(s->m, trial))
		ret->value = NULL; /* the override adds a service, so the API loses nothing */
	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));) {
		/* A pinned default overrides the document, but not the API's rules. */
		if (s->op && str_eq(p->pinned_default, s->row->field))
			continue;
		const struct json *weaker = origin_add(s, p, false, ret);

		/* This policy yields to the overrides so far, and the API yields to all of them. */
		overrides = policy_merge_authors(a, s->row, weaker, overrides);
		merged_update(s, p, policy_merge_authors(a, s->row, own, overrides), ret);
	}
}

void precedence_merge_defaults(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	struct arena *a = s->m->reader.a;
	const struct model_policy *p;

	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));) {
		const struct json *by_key =
			policy_merge_authors(a, s->row, origin_add(s, p, true, ret), ret->value);

		if (!ret->value || s->row->merge != MERGE_WHOLE_DEFAULT)
			merged_update(s, p, by_key, ret);
	}
}

/* Takes the API's list, or else the strongest default, and adds the strongest override to it. */
static void lists_merge(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *adding = policy_find_override(s->m, trial, s->row->field), *p;
	const struct json *added = adding ? origin_add(s, adding, false, ret) : NULL;

	for (size_t i = s->m->policies.n; !ret->value && (p = policy_next(s->m, trial, &i));) {
		merged_update(s, p, origin_add(s, p, true, ret), ret);
		if (s->path)
			s->m->has_default_limits = json_first(ret->value) != NULL;
	}
	if (adding && json_first(added))
		merged_update(
			s, adding, policy_merge(s->m->reader.a, s->row, ret->value, added), ret);
}

void precedence_merge_policies(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct vec own = ret->origins;

	/* The sources are applied in order of decreasing precedence, so that a later one never
	 * undoes a change that was already recorded. */
	ret->origins = (struct vec){ 0 };
	/* An operation without its own value needs no override, because it inherits the root's. */
	if (s->row->merge != MERGE_ADDS && (!s->op || ret->value))
		overrides_merge(s, trial, ret);
	vec_foreach (struct setting_origin *, o, &own)
		vec_add(s->m->reader.a, &ret->origins, o);
	/* Defaults and added lists apply only at the root. */
	if (!s->op && s->row->merge == MERGE_ADDS)
		lists_merge(s, trial, ret);
	else if (!s->op)
		precedence_merge_defaults(s, trial, ret);
}

struct merged precedence_merge(const struct policy_subject *s, const struct model_policy *trial)
{
	struct merged ret = { .origins = setting_origins(s->m, s->op, s->row) };

	vec_foreach (struct setting_origin *, o, &ret.origins) {
		if (o->value && !o->place.is_field && s->row->as_field)
			o->value = s->row->as_field(&s->m->reader, o->place);
		ret.value = policy_merge(s->m->reader.a, s->row, o->value, ret.value);
	}
	if (s->row->merge_policies)
		s->row->merge_policies(s, trial, &ret);
	else
		precedence_merge_policies(s, trial, &ret);
	return ret;
}

struct merged setting_merge(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	return precedence_merge(&(struct policy_subject){ m, op, .row = row }, NULL);
}

void precedence_merge_at_root(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	if (!s->op)
		precedence_merge_policies(s, trial, ret);
}

/* ---- errorBody ---- */

void precedence_merge_error_body(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *p;

	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));)
		if (json_get(p->overrides, "errorBody") || json_get(p->overrides, "errors")) {
			ret->origins = (struct vec){ 0 };
			merged_update(s, p, origin_add(s, p, false, ret), ret);
			return;
		}
	if (ret->value || setting_place(s->m, NULL, "x-apim-errors").at)
		return;
	for (size_t i = s->m->policies.n; (p = policy_next(s->m, trial, &i));)
		if (json_get(p->defaults, "errorBody") || json_get(p->defaults, "errors")) {
			merged_update(s, p, origin_add(s, p, true, ret), ret);
			return;
		}
}

/* ---- responseCache ---- */

void precedence_merge_cache(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	if (json_get_int(ret->value, "maxSeconds", -1) != 0)
		precedence_merge_policies(s, trial, ret);
}

/* ---- authorization ---- */

const struct model_policy *precedence_find_first_service(
	struct model *m, const struct model_policy *trial)
{
	const struct model_policy *p = policy_find_override(m, trial, "authorization");

	return p && authentication_is_kept(
			    policy_own_service(m), json_get(p->overrides, "authorization"))
		       ? p
		       : NULL;
}

struct merged policy_merge_authorization(struct model *m, const struct model_policy *trial)
{
	const struct policy_subject s = { m, .row = setting_row_get(m, "x-apim-authorization") };

	return precedence_merge(&s, trial);
}

/* ---- headers ---- */

static bool cors_member_is_overridden(
	const struct model *m, const struct model_policy *trial, const char *member)
{
	const struct model_policy *p;

	for (size_t i = m->policies.n; (p = policy_next(m, trial, &i));)
		if (json_path(p->overrides, "cors", member, NULL))
			return true;
	return false;
}

static bool cors_header_is_overridden(
	const struct model *m, const struct model_policy *trial, const char *name)
{
	if (str_eq_nocase(name, "access-control-expose-headers"))
		return cors_member_is_overridden(m, trial, "exposeHeaders");
	if (str_eq_nocase(name, "access-control-max-age"))
		return cors_member_is_overridden(m, trial, "maxAgeSeconds");
	return strncasecmp(name, "access-control-allow-", strlen("access-control-allow-")) == 0;
}

/* Drops the response rules that could undo a policy's override, because they apply after CORS. */
static const struct json *headers_without_cors(
	const struct model *m, const struct model_policy *trial, const struct json *headers)
{
	struct arena *a = m->reader.a;
	const struct json *rules = json_get(headers, "response");
	const struct vec names = policy_header_names(a, rules);
	struct json *copy = json_dup(a, headers);
	struct vec dropped = { 0 };

	vec_foreach (char *, name, &names)
		if (cors_header_is_overridden(m, trial, name))
			vec_add(a, &dropped, name);
	if (dropped.n > 0)
		json_set(a, copy, "response", policy_headers_without(a, rules, &dropped));
	return copy;
}

/* Keeps callers from sending the headers that a displaced authentication service would supply. */
static void displaced_headers_merge(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	struct arena *a = s->m->reader.a;
	const struct merged authorization = policy_merge_authorization(s->m, trial);
	const struct json *rules =
		displaced_header_rules(a, authorization.value, &authorization.origins);
	const struct model_policy *cause = policy_find_override(s->m, trial, "authorization"), *p;
	const bool is_default = !cause;
	struct setting_origin *o;

	for (size_t i = s->m->policies.n; !cause && (p = policy_next(s->m, trial, &i));)
		if (json_get(p->defaults, "authorization"))
			cause = p;
	if (!rules || !cause)
		return;
	o = arena_alloc(a, sizeof(*o));
	*o = (struct setting_origin){
		.value = rules, .policy = cause->name, .is_default = is_default
	};
	vec_add(a, &ret->origins, o);
	merged_update(s, cause, policy_merge(a, s->row, rules, ret->value), ret);
}

/* Adds the root's headers to those of an operation's rules. The root's include the overrides, so
 * only a conflict between an override and a rule is recorded as a change. */
static void rule_headers_merge(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct merged root =
		precedence_merge(&(struct policy_subject){ s->m, .row = s->row }, trial);

	ret->value = policy_merge(s->m->reader.a, s->row, root.value, ret->value);
	precedence_merge_policies(s, trial, ret);
	vec_foreach (struct setting_origin *, o, &root.origins)
		vec_add(s->m->reader.a, &ret->origins, o);
}

void precedence_merge_headers(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret)
{
	const struct model_policy *cors_policy = policy_find_override(s->m, trial, "cors");

	if (cors_policy && ret->value)
		merged_update(s, cors_policy, headers_without_cors(s->m, trial, ret->value), ret);
	if (s->op) {
		rule_headers_merge(s, trial, ret);
		return;
	}
	precedence_merge_policies(s, trial, ret);
	displaced_headers_merge(s, trial, ret);
}
