#include "api-svc/rollout/accepted_revision.h"

#include <string.h>

#include "api-svc/image/build.h"
#include "api-svc/image/history.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/stage/own_settings.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* Returns whether the last reconcile accepted the same spec and ConfigMaps. This is the usual case,
 * and the only evidence for an API that has no stage. */
static bool status_has_accepted(const struct inputs *in)
{
	const struct world *w = in->world;
	const struct json *built = status_condition(w->root, COND_BUILT);

	if (!built || str_eq(json_get_str(built, "reason"), REASON_BLOCKED) ||
		json_get_int(built, "observedGeneration", 0) != meta_generation(w->root))
		return false;
	vec_foreach (const char *, name, &in->sources)
		if (!str_eq(world_dependency(w, (struct ref){ KIND_CONFIG_MAP, in->ns, name }),
			    meta_version(world_get(w, KIND_CONFIG_MAP, in->ns, name))))
			return false;
	return true;
}

/* A stage lists the operations that each rule has matched, so its rules cannot be compared with
 * those for other documents. */
static const struct json *settings_without_rules(struct arena *a, const struct json *settings)
{
	struct json *copy = json_dup(a, settings);

	json_remove(copy, "operations");
	return copy;
}

static bool stage_has_revision(const struct inputs *in, struct stage stage, bool is_switching)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs wanted = build_inputs(in);
	const struct json *own = own_settings_of_fields(a, wanted.fields);
	const struct json *stored = own_settings_of_stage(a, stage.text);
	struct err ignored;

	if (stored && is_switching)
		return json_equal(
			settings_without_rules(a, stored), settings_without_rules(a, own));
	if (!stored || !json_equal(stored, own))
		return false;
	if (in->rollback.entry)
		return true; /* its documents cannot be edited */
	const char *bundle = bundle_text(a, &wanted, &ignored);

	return bundle && str_eq(stage.documents_sha256, sha256_hex(a, bundle, strlen(bundle)));
}

static bool gateway_has_revision(const struct inputs *in)
{
	const struct vec names = stage_secret_names(in);
	const bool is_switching = history_is_switching(in);

	vec_foreach (const char *, name, &names) {
		const struct json *secret = world_get(in->world, KIND_SECRET, in->ns, name);
		const struct json *data = json_get(secret, "data");

		if (stage_has_revision(in, stage_of_data(in->arena, data, false), is_switching) ||
			stage_has_revision(in, stage_of_data(in->arena, data, true), is_switching))
			return true;
	}
	return stage_has_revision(in, stage_of_template(in), is_switching);
}

bool revision_is_accepted(const struct inputs *in)
{
	return status_has_accepted(in) || gateway_has_revision(in);
}
