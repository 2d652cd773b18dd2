#include "compiler/setting/headers.h"

#include <stdlib.h>
#include <sys/param.h>

#include "compiler/setting/authorization.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/value.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_CLAIM_NAME = 1024,
};

/* Refuses a header's name, unless `why` is NULL. */
static void name_refuse(struct reader *r, struct place p, const char *name, const char *why)
{
	if (why)
		reader_refuse(r, "InvalidSetting", p, "\"%.60s\" %s", name, why);
}

/* Returns a better reason than `why` if a request gets the reserved header in another way. */
static const char *request_name_explain(const char *name, const char *why)
{
	if (header_names_match(span_of(name), span_of("Host")))
		return "is reserved for the gateway, which sends the host of the backend's URL; write the name in that URL, or set preserveHost: true to send the caller's Host";
	if (header_names_match(span_of(name), span_of("X-Real-IP")))
		return "is reserved for the gateway, which already sends the client's address in it to a route's backend; remove this entry";
	return why;
}

/* Validates a map and allocates an array for its entries, or returns NULL. Errors quote no value,
 * because it may be a secret. */
static struct answer_header *map_begin(struct reader *r, struct place p, const char *example)
{
	if (!p.at)
		return NULL;
	if (!json_is_object(p.at))
		reader_refuse(r, "InvalidSetting", p, "%s, expected a map such as %s",
			json_type_name(p.at), example);
	else if (json_len(p.at) > HEADER_RULES_MAX)
		reader_refuse(r, "LimitExceeded", p, "has %zu headers, the limit is %d",
			json_len(p.at), HEADER_RULES_MAX);
	else
		return arena_alloc(r->a, (json_len(p.at) + 1) * sizeof(struct answer_header));
	return NULL;
}

static void repeated_key_refuse(struct reader *r, struct place p, const struct header_rules *rules)
{
	if (header_rules_set(rules, json_key(p.at)))
		reader_refuse(r, "InvalidSetting", p,
			"names a header that is already set; remove one of the entries");
}

static const char *key_read(struct reader *r, struct place p, const struct header_rules *rules,
	enum header_action action)
{
	const char *name = json_key(p.at);
	const char *why = header_rule_name_error(name, action);

	name_refuse(r, p, name,
		action == HEADER_SET_IN_REQUEST ? request_name_explain(name, why) : why);
	repeated_key_refuse(r, p, rules);
	return name;
}

static bool name_suggests_secret(const char *name)
{
	static const char *const words[] = { "api-key", "api_key", "apikey", "password", "secret",
		"token", "cookie" };

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (strcasestr(name, words[i]))
			return true;
	return false;
}

static void set_read(
	struct reader *r, struct place p, enum header_action action, struct header_rules *rules)
{
	rules->set = map_begin(r, p, "{X-Team: shop}");
	if (!rules->set)
		return;
	json_foreach (v, p.at) {
		const struct place at = place_member(r, p, v);
		const char *name = key_read(r, at, rules, action);
		const char *value = reader_text(r, v);
		const char *why =
			value ? header_rule_value_error(value) : "is not a string; write one";

		if (why)
			reader_refuse(r, "InvalidSetting", at, "its value %s", why);
		else if (action == HEADER_SET_IN_REQUEST && name_suggests_secret(name))
			reader_warn(r, "PasswordInDocument", at,
				"looks like a secret, and all who can read the API, its pods or its image can read it; use a Secret of spec.backendSecrets with the entries header and value");
		value_check_variables(r, at);
		value_check_placeholders(r, at);
		rules->set[rules->n_set++] = (struct answer_header){ name, value };
	}
}

static void claims_read(struct reader *r, struct place p, struct header_rules *rules)
{
	rules->from_claims = map_begin(r, p, "{X-User: sub}");
	if (!rules->from_claims)
		return;
	json_foreach (v, p.at) {
		const struct place at = place_member(r, p, v);
		const char *name = key_read(r, at, rules, HEADER_SET_IN_REQUEST);

		if (str_empty(json_str(v)) || strlen(json_str(v)) > MAX_CLAIM_NAME)
			value_refuse(r, at, "the name of a claim, such as sub");
		rules->from_claims[rules->n_from_claims++] =
			(struct answer_header){ name, json_str(v) };
	}
}

static void request_values_read(struct reader *r, struct place p, struct header_rules *rules)
{
	rules->from_request = map_begin(r, p, "{X-Forwarded-For: address}");
	if (!rules->from_request)
		return;
	json_foreach (v, p.at) {
		const struct place at = place_member(r, p, v);
		const enum request_value value = request_value_parse(json_str(v));
		const char *name = json_key(v);

		if (value == REQUEST_VALUE_UNKNOWN)
			value_refuse(r, at, "address, uri, url, prefix or requestId");
		else
			name_refuse(r, at, name,
				request_name_explain(name, header_rule_request_error(name, value)));
		repeated_key_refuse(r, at, rules);
		rules->from_request[rules->n_from_request++] =
			(struct answer_header){ name, json_str(v) };
	}
}

static void remove_read(
	struct reader *r, struct place p, enum header_action action, struct contract_words *ret)
{
	size_t i = 0;

	if (json_is_array(p.at) && json_len(p.at) == 0)
		return;
	if (!value_is_list(r, p, HEADER_RULES_MAX, "[Cookie]"))
		return;
	ret->at = arena_alloc(r->a, json_len(p.at) * sizeof(*ret->at));
	json_foreach (v, p.at) {
		const struct place at = place_element(r, p, i++, v);

		if (!json_is_str(v)) {
			value_refuse(r, at, "a header name");
			continue;
		}
		name_refuse(r, at, json_str(v), header_rule_name_error(json_str(v), action));
		ret->at[ret->n++] = json_str(v);
	}
}

static int headers_compare(const void *x, const void *y)
{
	return strcmp(
		((const struct answer_header *)x)->name, ((const struct answer_header *)y)->name);
}

static void entries_sort(struct answer_header *list, size_t n)
{
	if (n > 1)
		qsort(list, n, sizeof(*list), headers_compare);
}

static size_t rules_longest_list(const struct header_rules *rules)
{
	return MAX(MAX(rules->n_set, rules->n_from_claims),
		MAX(rules->n_from_request, rules->remove.n));
}

/* Reads the rules of one direction, or returns NULL if there are none. */
static struct header_rules *rules_read(struct reader *r, struct place p, bool is_request)
{
	static const char *const of_request[] = { "set", "fromClaims", "fromRequest", "remove",
		NULL };
	static const char *const of_response[] = { "set", "remove", NULL };
	struct header_rules *rules = arena_alloc(r->a, sizeof(*rules));

	if (!value_is_object(r, p, is_request ? of_request : of_response))
		return NULL;
	set_read(r, place_get(r, p, "set"),
		is_request ? HEADER_SET_IN_REQUEST : HEADER_CHANGE_IN_RESPONSE, rules);
	if (is_request) {
		claims_read(r, place_get(r, p, "fromClaims"), rules);
		request_values_read(r, place_get(r, p, "fromRequest"), rules);
	}
	remove_read(r, place_get(r, p, "remove"),
		is_request ? HEADER_REMOVE_FROM_REQUEST : HEADER_CHANGE_IN_RESPONSE,
		&rules->remove);
	return rules_longest_list(rules) > 0 ? rules : NULL;
}

/* Extends a list of `own` by the inherited entries for the headers that `own` does not name. */
static void entries_inherit(struct arena *a, const struct header_rules *own,
	const struct answer_header *inherited, size_t n, struct answer_header **list,
	size_t *n_list)
{
	struct answer_header *all = arena_alloc(a, (*n_list + n + 1) * sizeof(*all));

	for (size_t i = 0; i < *n_list; i++)
		all[i] = (*list)[i];
	for (size_t i = 0; i < n; i++)
		if (!header_rules_name(own, span_of(inherited[i].name)))
			all[(*n_list)++] = inherited[i];
	*list = all;
}

/* Adds the inherited rules for all headers that `rules` does not name. */
static void rules_inherit(
	struct arena *a, const struct header_rules *inherited, struct header_rules *rules)
{
	const struct header_rules own = *rules;

	entries_inherit(a, &own, inherited->set, inherited->n_set, &rules->set, &rules->n_set);
	entries_inherit(a, &own, inherited->from_claims, inherited->n_from_claims,
		&rules->from_claims, &rules->n_from_claims);
	entries_inherit(a, &own, inherited->from_request, inherited->n_from_request,
		&rules->from_request, &rules->n_from_request);
	rules->remove.at =
		arena_alloc(a, (own.remove.n + inherited->remove.n + 1) * sizeof(char *));
	for (size_t i = 0; i < own.remove.n; i++)
		rules->remove.at[i] = own.remove.at[i];
	for (size_t i = 0; i < inherited->remove.n; i++)
		if (!header_rules_name(&own, span_of(inherited->remove.at[i])))
			rules->remove.at[rules->remove.n++] = inherited->remove.at[i];
}

/* Returns the rules of one direction, added to the inherited ones, which may be NULL. They are
 * sorted, because Kubernetes does not keep the order of a map. */
static struct header_rules *direction_read(
	const struct setting *s, const char *direction, struct header_rules *inherited)
{
	const struct place p = place_get(s->r, s->p, direction);
	struct header_rules *rules = rules_read(s->r, p, str_eq(direction, "request"));

	if (!rules)
		return inherited;
	if (inherited)
		rules_inherit(s->r->a, inherited, rules);
	if (rules_longest_list(rules) > HEADER_RULES_MAX)
		reader_refuse(s->r, "LimitExceeded", p,
			"has more than %d headers in one list, together with the API's and those of other rules; remove some",
			HEADER_RULES_MAX);
	entries_sort(rules->set, rules->n_set);
	entries_sort(rules->from_claims, rules->n_from_claims);
	entries_sort(rules->from_request, rules->n_from_request);
	return rules;
}

/* Returns the settings to whose headers the value is added. An operation's value after the policies
 * already has the headers of all its rules. */
static struct contract_traffic inherited_traffic(const struct setting *s)
{
	if (!s->op)
		return (struct contract_traffic){ 0 };
	return s->r->is_after_policies ? s->m->contract.traffic : *s->op->contract.traffic;
}

void headers_read(const struct setting *s)
{
	static const char *const known[] = { "request", "response", NULL };

	if (!value_is_object(s->r, s->p, known))
		return;
	const struct contract_traffic inherited = inherited_traffic(s);
	struct contract_traffic *to = setting_traffic(s);

	to->request_headers = direction_read(s, "request", inherited.request_headers);
	to->response_headers = direction_read(s, "response", inherited.response_headers);
}

void headers_share(struct arena *a, const struct model_operation *from, struct model_operation *to)
{
	struct contract_traffic *own = operation_own_traffic(a, to);

	own->request_headers = from->contract.traffic->request_headers;
	own->response_headers = from->contract.traffic->response_headers;
}

static void jwt_header_refuse(struct model *m, struct place headers, const char *jwt_header)
{
	reader_refuse(&m->reader, "InvalidSetting", place_get(&m->reader, headers, "request"),
		"\"%.60s\" is reserved for the gateway's backend JWT; remove this entry",
		jwt_header);
}

/* Refuses the operation's last rule that names the header. */
static void operation_refuse_jwt(
	struct model *m, const struct model_operation *op, const char *jwt_header)
{
	const struct vec origins = setting_origins(m, op, setting_row_get(m, "x-apim-headers"));

	vec_foreach (const struct setting_origin *, o, &origins) {
		const struct vec names =
			policy_header_names(m->reader.a, json_get(o->value, "request"));

		if (policy_header_is_among(&names, jwt_header))
			jwt_header_refuse(m, o->place, jwt_header);
	}
}

void headers_check_jwt(struct model *m, const char *jwt_header)
{
	authorization_check_jwt(m, jwt_header);
	if (header_rules_set(m->contract.traffic.request_headers, jwt_header))
		jwt_header_refuse(m, setting_place(m, NULL, "x-apim-headers"), jwt_header);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (header_rules_set(op->contract.traffic->request_headers, jwt_header))
				operation_refuse_jwt(m, op, jwt_header);
}

bool headers_are_changed_by_rule(const struct model *m, const struct model_operation *op)
{
	return op->contract.traffic->request_headers != m->contract.traffic.request_headers;
}

const struct json *headers_remainder(struct arena *a, const struct setting_pair *pair)
{
	if (!json_is_object(pair->weak) || !json_is_object(pair->strong))
		return pair->weak;
	struct json *rest = json_dup(a, pair->weak);

	json_foreach (rules, pair->strong) {
		const struct vec names = policy_header_names(a, rules);

		json_set(a, rest, json_key(rules),
			policy_headers_without(a, json_get(pair->weak, json_key(rules)), &names));
	}
	return rest;
}

/* Copies a value with its scalars as strings, because a document may write a header's value as a
 * number. */
static struct json *scalars_as_text(struct reader *r, const struct json *v)
{
	struct json *copy;

	if (!json_is_object(v))
		return reader_text(r, v) ? json_string(r->a, reader_text(r, v)) : json_dup(r->a, v);
	copy = json_object(r->a);
	json_foreach (member, v)
		json_append(r->a, copy, json_key(member), scalars_as_text(r, member));
	return copy;
}

struct json *headers_as_field(struct reader *r, struct place p)
{
	return scalars_as_text(r, p.at);
}
