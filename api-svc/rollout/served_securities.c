#include "api-svc/rollout/served_securities.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/names.h"
#include "api-svc/rollout/stage_secret.h"
#include "compiler/bundle.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

static void stage_types_add(
	struct arena *a, const struct json *secret, const char *entry, struct json *types)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	size_t n = 0;
	const char *text = data_entry(scratch, secret, entry, &n);
	struct toolkit_inputs stage = { 0 };
	struct err ignored;

	if (!text || !stage_read(scratch, text, n, &stage, &ignored))
		return;
	for (const struct toolkit_security *s = stage.securities;
		s < stage.securities + stage.n_securities; s++)
		if (!security_has_secrets(s))
			json_set_str(a, types, arena_dup(a, s->name), arena_dup(a, s->type));
}

void served_securities_read(struct inputs *in)
{
	struct arena *a = in->arena;

	if (inputs_are_valid(in) &&
		world_get(in->world, KIND_SECRET, in->ns, names_deny_lists(a, in->name)))
		return;
	const struct vec names = stage_secret_names(in);
	struct json *types = json_object(a);

	vec_foreach (const char *, name, &names) {
		const struct json *secret = world_get(in->world, KIND_SECRET, in->ns, name);

		stage_types_add(a, secret, STAGE_ACCEPTED, types);
		stage_types_add(a, secret, STAGE_CANDIDATE, types);
	}
	in->served_securities = types;
}
