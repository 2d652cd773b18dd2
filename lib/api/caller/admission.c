#include "lib/api/caller/admission.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_OWNER_CLAIMS = 10,
};

/* The first claim of each issuer is the one that messages suggest. The lists omit claims that can
 * appear in a stranger's token: whoever triggers a stranger's job is its `actor` or `user_login`,
 * and anybody can call the public workflow that `job_workflow_ref` names. */
struct public_issuer {
	const char *issuer;
	const char *owner_claims[MAX_OWNER_CLAIMS];
	const char *sign_in_suffix; /* of the audiences that are meant for all users, or NULL */
};

#define GOOGLE                                                                                     \
	.owner_claims = { "email", "hd", "sub", "azp" },                                           \
	.sign_in_suffix = ".apps.googleusercontent.com"

static const struct public_issuer public_issuers[] = {
	{ "https://token.actions.githubusercontent.com",
		.owner_claims = { "repository_owner", "repository_owner_id", "repository",
			"repository_id", "enterprise", "enterprise_id", "workflow_ref", "sub" } },
	{ "https://gitlab.com",
		.owner_claims = { "namespace_path", "namespace_id", "project_path", "project_id",
			"job_namespace_path", "job_namespace_id", "job_project_path",
			"job_project_id", "ci_config_ref_uri", "sub" } },
	{ "https://accounts.google.com", GOOGLE },
	{ "accounts.google.com", GOOGLE },
};

bool claim_replaces_audience(const char *claim)
{
	static const char *const names[] = { "aud", "azp", "client_id", "cid", "appid", "iss" };

	return str_is_among(claim, names, ARRAY_LEN(names));
}

static bool audience_is_sign_in(const struct public_issuer *p, const char *audience)
{
	return audience && p->sign_in_suffix && str_ends(audience, p->sign_in_suffix);
}

const struct public_issuer *public_issuer_find(const char *issuer, const char *audience)
{
	for (size_t i = 0; i < ARRAY_LEN(public_issuers); i++)
		if (str_eq(public_issuers[i].issuer, issuer) &&
			!audience_is_sign_in(&public_issuers[i], audience))
			return &public_issuers[i];
	return NULL;
}

bool public_issuer_has_owner_claim(const struct public_issuer *p, const char *claim)
{
	return str_is_among(claim, p->owner_claims, MAX_OWNER_CLAIMS);
}

const char *public_issuer_explain(struct arena *a, const struct public_issuer *p)
{
	return arena_printf(a,
		"anybody can get tokens from %s, so its entry admits nobody; name an owner, project or subject there, as in claims: {%s: [NAME]}",
		p->issuer, p->owner_claims[0]);
}
