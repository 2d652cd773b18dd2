#include "compiler/guard/trusted_headers.h"

#include "compiler/openapi/backend_key.h"
#include "compiler/setting/headers.h"
#include "compiler/setting/merge.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The headers (const char *) that one backend gets from claims. */
struct trusted {
	struct vec all;
	struct vec of_rules; /* those of the operations whose request headers a rule has changed */
};

static bool any_operation_is_changed(const struct model *m, const struct vec *operations)
{
	vec_foreach (const struct model_operation *, op, operations)
		if (headers_are_changed_by_rule(m, op))
			return true;
	return false;
}

static bool any_rule_changes_headers(const struct vec *models)
{
	vec_foreach (const struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			if (any_operation_is_changed(m, &p->operations) ||
				any_operation_is_changed(m, &p->hidden_operations))
				return true;
	return false;
}

/* Adds a name unless the list has it in some spelling. */
static void name_add(struct arena *a, struct vec *names, const char *name)
{
	if (!policy_header_is_among(names, name))
		vec_add(a, names, arena_dup(a, name));
}

/* Records the operation's headers from claims in `backends` (struct trusted *, by backend_key). */
static void operation_collect(
	const struct model *m, const struct model_operation *op, struct map *backends)
{
	const struct header_rules *rules = op->contract.traffic->request_headers;
	struct arena *a = m->reader.a;

	if (!rules || rules->n_from_claims == 0)
		return;
	/* If the operation has no backend, as when it is mocked, the API's may have its handler. */
	const struct model_operation of_api = { .production = m->production };
	const struct vec keys = operation_backend_keys(m, op->production ? op : &of_api);

	vec_foreach (const char *, key, &keys) {
		struct trusted *t = map_get(backends, span_of(key));

		if (!t) {
			t = arena_alloc(a, sizeof(*t));
			map_set(a, backends, span_of(key), t);
		}
		for (size_t i = 0; i < rules->n_from_claims; i++) {
			name_add(a, &t->all, rules->from_claims[i].name);
			if (headers_are_changed_by_rule(m, op))
				name_add(a, &t->of_rules, rules->from_claims[i].name);
		}
	}
}

static bool rule_has_operations(const struct vec *models, size_t i)
{
	vec_foreach (const struct model *, m, models)
		if (((const struct model_rule *)m->rules.at[i])->operations.n > 0)
			return true;
	return false;
}

/* Returns the headers (const char *) that rules without an operation take from claims. No reader
 * has checked such a rule, so its names may be invalid. */
static struct vec unmatched_collect(struct arena *a, const struct vec *models)
{
	const struct model *first = models->at[0];
	struct vec names = { 0 };

	vec_foreach (const struct model_rule *, rule, &first->rules) {
		if (rule_has_operations(models, rule_i))
			continue;
		json_foreach (
			v, json_path(rule->place.at, "headers", "request", "fromClaims", NULL))
			if (json_key(v) &&
				!header_rule_name_error(json_key(v), HEADER_SET_IN_REQUEST))
				name_add(a, &names, json_key(v));
	}
	return names;
}

/* Returns the headers that the operation's backends trust, and that it does not set itself. */
static struct vec withheld_find(
	const struct model *m, const struct model_operation *op, const struct map *backends)
{
	const struct vec keys = operation_backend_keys(m, op);
	struct vec withheld = { 0 };

	vec_foreach (const char *, key, &keys) {
		const struct trusted *t = map_get(backends, span_of(key));

		if (!t)
			continue;
		const struct vec *names =
			headers_are_changed_by_rule(m, op) ? &t->all : &t->of_rules;

		vec_foreach (const char *, name, names)
			if (!header_rules_set(op->contract.traffic->request_headers, name))
				name_add(m->reader.a, &withheld, name);
	}
	return withheld;
}

static void filled_headers_add(struct arena *a, const struct answer_header *filled, size_t n,
	const struct model_operation *op, struct vec *names)
{
	for (const struct answer_header *h = filled; h < filled + n; h++)
		/* No caller can send a header that is reserved for the gateway. */
		if (!header_rules_name(op->contract.traffic->request_headers, span_of(h->name)) &&
			!header_rule_name_error(h->name, HEADER_SET_IN_REQUEST))
			name_add(a, names, h->name);
}

/* Adds the headers that the wider operations of `below` fill, and that `op` does not name. `seen`
 * ends the search at aliases, each of which is wider than the other. */
static void wider_headers_add(struct arena *a, const struct model_operation *below,
	const struct model_operation *op, struct map *seen, struct vec *names)
{
	if (!below->header_sources)
		return;
	vec_foreach (struct model_operation *, wide, below->header_sources) {
		const struct header_rules *rules = wide->contract.traffic->request_headers;
		const uintptr_t key = (uintptr_t)wide;

		if (map_get(seen, MAP_KEY(key)))
			continue;
		map_set(a, seen, MAP_KEY(key), wide);
		if (rules && rules->n_set > 0)
			filled_headers_add(a, rules->set, rules->n_set, op, names);
		if (rules && rules->n_from_request > 0)
			filled_headers_add(
				a, rules->from_request, rules->n_from_request, op, names);
		wider_headers_add(a, wide, op, seen, names);
	}
}

/* Gives the operation its own copy of the request headers, with these names withheld. */
static void operation_withhold(struct arena *a, struct model_operation *op, const struct vec *names)
{
	struct header_rules *rules = arena_alloc(a, sizeof(*rules));

	if (op->contract.traffic->request_headers)
		*rules = *op->contract.traffic->request_headers;
	rules->withheld.at = arena_alloc(a, names->n * sizeof(*rules->withheld.at));
	vec_foreach (const char *, name, names)
		rules->withheld.at[rules->withheld.n++] = name;
	operation_own_traffic(a, op)->request_headers = rules;
}

static void model_withhold(struct reader *whole, const struct model *m, const struct map *backends,
	const struct vec *unmatched)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (struct model_operation *, op, &p->operations) {
			struct vec names = withheld_find(m, op, backends);

			vec_foreach (const char *, name, unmatched)
				if (!header_rules_set(op->contract.traffic->request_headers, name))
					name_add(whole->a, &names, name);
			wider_headers_add(whole->a, op, op, &(struct map){ 0 }, &names);
			if (names.n > HEADER_RULES_MAX_WITHHELD)
				reader_refuse(whole, "LimitExceeded",
					(struct place){ .path = "headers" },
					"one backend gets more than %d different headers from claims and wider routes; use fewer",
					HEADER_RULES_MAX_WITHHELD);
			else if (names.n > 0)
				operation_withhold(whole->a, op, &names);
		}
}

void trusted_headers_withhold(struct reader *whole, const struct vec *models)
{
	const struct vec unmatched = unmatched_collect(whole->a, models);
	struct map backends = { 0 };

	if (unmatched.n == 0 && !any_rule_changes_headers(models))
		return;
	vec_foreach (const struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths) {
			vec_foreach (const struct model_operation *, op, &p->operations)
				operation_collect(m, op, &backends);
			vec_foreach (const struct model_operation *, op, &p->hidden_operations)
				operation_collect(m, op, &backends);
		}
	vec_foreach (const struct model *, m, models)
		model_withhold(whole, m, &backends, &unmatched);
}
