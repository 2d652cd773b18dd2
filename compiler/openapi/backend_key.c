#include "compiler/openapi/backend_key.h"

#include <string.h>

#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Shortens a Service's name as far as a pod in the namespace `ns`, which may be NULL, could. */
static const char *host_shorten(char *host, const char *ns)
{
	if (str_ends(host, "."))
		host[strlen(host) - 1] = '\0';
	char *first_dot = strchr(host, '.');
	char *second_dot = first_dot ? strchr(first_dot + 1, '.') : NULL;
	const bool is_service =
		second_dot && (str_eq(second_dot, ".svc") || str_starts(second_dot, ".svc."));

	if (is_service)
		*second_dot = '\0';
	if (first_dot && (ns ? str_eq(first_dot + 1, ns) : is_service))
		*first_dot = '\0';
	return str_eq(host, "localhost") ? "127.0.0.1" : host;
}

const char *backend_key(const struct model *m, const struct model_target *t)
{
	struct arena *a = m->reader.a;
	const char *ns = json_get_str(m->fields.at, API_SETTING_NAMESPACE);
	struct contract_target parsed;
	struct err ignored;

	if (!t->url || !contract_target_parse(a, t->url, &parsed, &ignored))
		return t->url ? t->url : t->name;
	return arena_printf(a, "%s:%u", host_shorten(str_lower(a, parsed.host), ns), parsed.port);
}

static void keys_add(const struct model *m, const struct model_endpoint *e, struct vec *keys)
{
	for (size_t i = 0; e && i < e->targets.n; i++) {
		struct model_target *t = e->targets.at[i];

		if (!t->key && t->url)
			t->key = backend_key(m, t);
		const char *key = t->key ? t->key : t->name;

		if (!vec_has_str(keys, key))
			vec_add(m->reader.a, keys, (void *)(uintptr_t)key);
	}
}

struct vec operation_backend_keys(const struct model *m, const struct model_operation *op)
{
	struct vec keys = { 0 };

	keys_add(m, op->production, &keys);
	keys_add(m, op->sandbox, &keys);
	return keys;
}

bool backend_keys_overlap(const struct vec *x, const struct vec *y)
{
	vec_foreach (const char *, key, x)
		if (vec_has_str(y, key))
			return true;
	return false;
}

bool operations_share_backend(
	const struct model *m, const struct model_operation *x, const struct model_operation *y)
{
	if (x->production && x->production == y->production)
		return true;
	const struct vec of_x = operation_backend_keys(m, x), of_y = operation_backend_keys(m, y);

	return backend_keys_overlap(&of_x, &of_y);
}
