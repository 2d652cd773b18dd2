#include "gateway/core/contract/overrides.h"

#include "gateway/core/contract/format.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

/* Returns the operation's route and settings as the contract's file has them, so that the
 * comparison includes every setting without listing any. Rivals are checked for each call. */
static const struct json *settings_write(
	struct arena *a, const struct contract *c, const struct contract_operation *op)
{
	struct contract_operation settings = *op;

	settings.method = METHOD_POST;
	settings.id = "";
	settings.rivals = NULL;
	return form_write(a, c, &operation_form, &settings);
}

static const struct contract_operation *path_find_post(const struct contract_path *p)
{
	for (size_t i = 0; i < p->n_operations; i++)
		if (p->operations[i].method == METHOD_POST)
			return &p->operations[i];
	return NULL;
}

unsigned int path_find_overrides(const struct contract *c, const struct contract_path *p)
{
	const struct contract_operation *post = path_find_post(p);
	unsigned int methods = 0;

	if (!post || !post->route)
		return 0;
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *of_post = settings_write(a, c, post);

	for (size_t i = 0; i < p->n_operations; i++) {
		const struct contract_operation *op = &p->operations[i];

		if ((op->method & OVERRIDE_METHODS) &&
			json_equal(settings_write(a, c, op), of_post))
			methods |= op->method;
	}
	return methods;
}
