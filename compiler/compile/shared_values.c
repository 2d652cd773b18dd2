#include "compiler/compile/shared_values.h"

#include <string.h>

#include "compiler/setting/security.h"
#include "gateway/core/contract/format.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct shared_values {
	struct arena *a;
	struct contract *c;
	struct map copies; /* the elements of the contract's lists, by their originals' addresses */
	struct map traffic; /* the elements of c->operation_traffic, by their traffic_text */
};

static size_t own_traffic_count(const struct vec *models)
{
	size_t n = 0;

	vec_foreach (const struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				n += op->contract.own_traffic != NULL;
	return n;
}

struct shared_values *shared_values_new(
	struct arena *a, const struct vec *models, struct contract *c)
{
	struct shared_values *s = arena_alloc(a, sizeof(*s));
	size_t max = 1;

	*s = (struct shared_values){ .a = a, .c = c };
	vec_foreach (const struct model *, m, models)
		max += m->shared_values.n;
	c->operation_ranges = arena_alloc(a, max * sizeof(*c->operation_ranges));
	c->fixed_responses = arena_alloc(a, max * sizeof(*c->fixed_responses));
	c->operation_traffic =
		arena_alloc(a, (own_traffic_count(models) + 1) * sizeof(*c->operation_traffic));
	c->key_locations =
		arena_alloc(a, models->n * CONTRACT_MAX_KEY_LOCATIONS * sizeof(*c->key_locations));
	return s;
}

/* Returns the value's copy in the list, and appends it on first use. Returns NULL for NULL. */
static const void *value_intern(
	struct shared_values *s, const void *value, size_t size, void *list, size_t *n)
{
	const uintptr_t key = (uintptr_t)value;
	void *copy = map_get(&s->copies, MAP_KEY(key));

	if (value && !copy) {
		copy = memcpy((char *)list + *n * size, value, size);
		(*n)++;
		map_set(s->a, &s->copies, MAP_KEY(key), copy);
	}
	return copy;
}

/* Returns a text that is the same for equal settings. */
static const char *traffic_text(
	struct arena *a, const struct contract *c, const struct contract_traffic *t)
{
	return arena_printf(a, "%d%s", t->forwards_by_default,
		json_canonical(a, form_write(a, c, &traffic_form, t)));
}

/* Returns the equal element of the contract's list, and appends it on first use. Returns NULL if
 * the operation has no settings that differ from its API's. */
static struct contract_traffic *traffic_intern(
	struct shared_values *s, const struct contract_api *api, const struct contract_traffic *own)
{
	if (!own)
		return NULL;
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *text = traffic_text(tmp, s->c, own);
	struct contract_traffic *copy = map_get(&s->traffic, span_of(text));

	if (str_eq(text, traffic_text(tmp, s->c, &api->traffic)))
		return NULL;
	if (!copy) {
		copy = &s->c->operation_traffic[s->c->n_operation_traffic++];
		*copy = *own;
		map_set(s->a, &s->traffic, span_of(text), copy);
	}
	return copy;
}

/* Returns the location's index in the contract, and appends it on first use. */
static size_t location_intern(struct contract *c, struct key_location k)
{
	for (size_t i = 0; i < c->n_key_locations; i++)
		if (key_locations_are_equal(c->key_locations[i], k))
			return i;
	c->key_locations[c->n_key_locations] = k;
	return c->n_key_locations++;
}

/* Returns whether the operation accepts an API key whose scheme has another location. */
static bool location_is_needed(
	const struct contract *c, const struct contract_operation *op, struct key_location k)
{
	for (size_t i = 0; i < op->n_schemes; i++) {
		const struct contract_scheme *scheme = &c->schemes[op->schemes[i]];

		if (scheme->type == SCHEME_API_KEY &&
			!key_locations_are_equal(scheme_key_location(scheme), k))
			return true;
	}
	return false;
}

void shared_values_put(struct shared_values *s, const struct contract_api *api,
	const struct model_operation *op, struct contract_operation *to)
{
	struct contract *c = s->c;

	to->source_ranges = value_intern(s, op->contract.source_ranges,
		sizeof(*c->operation_ranges), c->operation_ranges, &c->n_operation_ranges);
	to->fixed_response = value_intern(s, op->contract.fixed_response,
		sizeof(*c->fixed_responses), c->fixed_responses, &c->n_fixed_responses);
	to->own_traffic = traffic_intern(s, api, op->contract.own_traffic);
	to->key_locations =
		arena_alloc(s->a, (op->key_locations.n + 1) * sizeof(*to->key_locations));
	vec_foreach (const struct model_name *, scheme, &op->key_locations) {
		const struct key_location k = security_key_location(s->a, scheme);

		if (location_is_needed(c, to, k))
			to->key_locations[to->n_key_locations++] = location_intern(c, k);
	}
}
