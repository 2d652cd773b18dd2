#include "compiler/compile/declared_keys.h"

#include "compiler/document/key_locations.h"
#include "compiler/setting/security.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/http/location.h"
#include "lib/base/arena.h"

static bool operation_needs_keys(const struct contract_operation *op, enum key_place in)
{
	if (op->fixed_response)
		return in == KEY_IN_QUERY && location_of_redirect(op->fixed_response);
	return op->traffic->cache_s > 0;
}

static bool model_needs_keys(const struct model *m, enum key_place in)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (operation_needs_keys(&op->contract, in))
				return true;
	return false;
}

static bool gateway_reads_key(const struct contract *c, struct key_location k)
{
	struct key_location known;

	for (size_t i = 0; contract_key_location(c, i, &known); i++)
		if (key_locations_are_equal(known, k))
			return true;
	return false;
}

void declared_keys_put(struct model *m, const struct contract *c, struct contract_api *api)
{
	const struct vec declared = key_locations_declared(m);
	struct arena *a = m->reader.a;

	api->backend_keys = arena_alloc(a, (declared.n + 1) * sizeof(*api->backend_keys));
	vec_foreach (const struct model_name *, scheme, &declared) {
		const struct key_location k = security_key_location(a, scheme);

		if (!gateway_reads_key(c, k) && model_needs_keys(m, k.in))
			api->backend_keys[api->n_backend_keys++] = k;
	}
}
