#include "api-svc/rollout/new_issuers.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

static bool lines_contain(struct arena *a, const char *lines, const char *line)
{
	return lines && strstr(arena_printf(a, "\n%s", lines), arena_printf(a, "\n%s\n", line));
}

/* Collects the issuers whose keys the gateway has to fetch, from the stage in `text`. Each is
 * stored in ret under a key made of its name, JWKS URL and CA. `except` lists issuers to skip, one
 * on each line. Returns false if the stage is missing or unreadable. */
static bool issuers_collect(struct arena *a, const char *text, const char *except, struct json *ret)
{
	struct toolkit_inputs stage = { .policies = NULL };
	struct err ignored;

	if (!text || !stage_read(a, text, strlen(text), &stage, &ignored))
		return false;
	for (size_t s = 0; s < stage.n_securities; s++)
		for (size_t k = 0; k < stage.securities[s].n_issuers; k++) {
			const struct toolkit_issuer *i = &stage.securities[s].issuers[k];
			const struct json *key =
				json_format(a, "[%s,%s,%s]", i->issuer, i->jwks_url, i->jwks_ca);

			if ((!str_empty(i->jwks_url) || toolkit_issuer_uses_discovery(i)) &&
				!lines_contain(a, except, i->issuer))
				json_set_str(a, ret, json_text(a, key), i->issuer);
		}
	return true;
}

const char *new_issuers_list(const struct inputs *in, const char *stage, const struct vec *secrets)
{
	struct arena *a = in->arena;
	struct json *served = json_object(a);
	struct json *wanted = json_object(a);
	const char *lines = "";
	bool is_known;

	if (!json_path(in->world->root, "status", "revision", NULL))
		return NULL;
	/* Collect the issuers that are served already: from the Deployment if it has no stage
	 * Secret, and from the accepted settings in each Secret. */
	is_known =
		!stage_live_secret(in) && issuers_collect(a, stage_of_deployment(in), NULL, served);
	vec_foreach (const char *, name, secrets) {
		const struct json *secret = world_get(in->world, KIND_SECRET, in->ns, name);

		is_known |= issuers_collect(a, data_entry(a, secret, STAGE_ACCEPTED, NULL),
			data_entry(a, secret, STAGE_NEW_ISSUERS, NULL), served);
	}
	if (!is_known || !issuers_collect(a, stage, NULL, wanted))
		return NULL;
	json_foreach (issuer, wanted)
		if (!json_get(served, json_key(issuer)))
			lines = arena_printf(a, "%s%s\n", lines, json_str(issuer));
	return *lines ? lines : NULL;
}
