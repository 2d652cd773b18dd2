#include "cli/manifests/review/ended_credentials.h"

#include <string.h>

#include "api-svc/inputs/deleted_security.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/names.h"
#include "api-svc/stage/stage.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "compiler/bundle.h"
#include "lib/api/apipolicy.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

static bool secret_exists(const struct review *r, const char *name)
{
	return cluster_get(r->cluster, (struct ref){ KIND_SECRET, r->object.ns, name }) != NULL;
}

void ended_credentials_review_security(struct review *r, const struct security *s)
{
	/* A Security that was never compiled has no tokens. */
	if (!secret_exists(r, security_policy_name(r->cluster->arena, r->object.name)))
		return;
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (e->shared_key && e->shared_key->secret &&
			!secret_exists(r, e->shared_key->secret))
			review_change(r,
				"%s.sharedKey: Secret \"%s\" is missing, so the tokens of its key will get 401; create it again, or remove the entry",
				e->path, e->shared_key->secret);
}

static bool policy_has_rules(
	const struct security_policy *policy, const struct toolkit_issuer *served)
{
	bool names_issuer = false;

	vec_foreach (const struct security_policy_entry *, e, &policy->entries) {
		if (!str_eq(e->issuer, served->issuer) ||
			!str_eq(e->shared_key, served->shared_key))
			continue;
		if (str_eq(e->audience, served->audience) &&
			(e->claims == served->claims || json_equal(e->claims, served->claims)))
			return true;
		names_issuer = true;
	}
	return !names_issuer; /* removing the whole issuer has taken effect already */
}

/* Returns whether the Security has another audience or other claims than the gateway's stage. */
static bool rules_have_changed(const struct inputs *in, const struct toolkit_security *served)
{
	struct security_policy policy;

	/* The Securities of APIPolicies reach even an invalid API. */
	if (api_policy_object(served->name) || !securities_policy_get(in, served->name, &policy))
		return false;
	for (size_t i = 0; i < served->n_issuers; i++)
		if (!policy_has_rules(&policy, &served->issuers[i]))
			return true;
	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		if (policy.type == SECURITY_OAUTH && !str_eq(e->audience, served->audience))
			return true;
	return false;
}

static bool file_is_lost(const struct inputs *in, const struct toolkit_security *served)
{
	const struct json *secret =
		world_get(in->world, KIND_SECRET, in->ns, names_deny_lists(in->arena, in->name));

	return !security_has_secrets(served) &&
	       !json_path(secret, "data", arena_printf(in->arena, "%s.json", served->name), NULL);
}

void ended_credentials_review_api(struct review *r, const struct inputs *in)
{
	const char *text = inputs_are_valid(in) ? NULL : stage_of_deployment(in);
	struct toolkit_inputs stage = { 0 };
	struct err ignored;

	if (!text || !stage_read(in->arena, text, strlen(text), &stage, &ignored))
		return;
	for (size_t i = 0; i < stage.n_securities; i++) {
		const struct toolkit_security *served = &stage.securities[i];

		if (rules_have_changed(in, served))
			review_change(r,
				"Security \"%s\" has another audience or other claims than the gateway of this invalid API, and tokens will need to satisfy both; correct the API",
				served->name);
		if (security_is_deleted(in, served->name) && file_is_lost(in, served))
			review_change(r,
				"the gateway may still accept tokens of the deleted Security \"%s\", which will get 503; create it again, or name another one",
				served->name);
	}
}
