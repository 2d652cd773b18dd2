#include "api-svc/status/pending_keys.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/api/security.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/plan/reasons.h"

static bool security_has_key(const struct toolkit_security *s, const char *name)
{
	for (size_t i = 0; i < s->n_issuers; i++)
		if (str_eq(s->issuers[i].shared_key, name))
			return true;
	return false;
}

/* Returns the name of a shared key that the Security has gained since it was served, or NULL. */
static const char *added_key_find(const struct inputs *in, const struct toolkit_security *served)
{
	struct security_policy policy;

	if (!securities_policy_get(in, served->name, &policy))
		return NULL;
	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		if (e->shared_key && !security_has_key(served, e->shared_key))
			return e->shared_key;
	return NULL;
}

struct check pending_keys_check(const struct inputs *in)
{
	const char *text = inputs_are_valid(in) ? NULL : stage_of_deployment(in);
	struct toolkit_inputs stage = { .policies = NULL };
	struct err ignored;

	if (!text || !stage_read(in->arena, text, strlen(text), &stage, &ignored))
		return CHECK_NONE;
	for (size_t i = 0; i < stage.n_securities; i++) {
		const char *key = added_key_find(in, &stage.securities[i]);

		if (key)
			return check_failed(in->arena, COND_KEYS_AVAILABLE,
				REASON_SHARED_KEY_PENDING, PATIENCE_NONE,
				"the gateway refuses tokens of the new shared key %s of Security \"%s\" until this API is valid; correct what condition Ready names before you remove the old key",
				key, stage.securities[i].name);
	}
	return CHECK_NONE;
}
