#include "security-svc/withdrawn.h"

#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"
#include "security-svc/announcement.h"
#include "security-svc/compile.h"

/* A misspelled type withdraws nothing, but another type withdraws everything. */
static bool type_is_kept(const struct security *s, const struct security_policy *policy)
{
	return s->type == policy->type || s->type == SECURITY_UNKNOWN;
}

/* Returns whether the policy's last entry is the portal's. A damaged announcement does not show the
 * portal's issuer, so the entry's form decides then. */
static bool last_entry_is_portal(const struct world *w, const struct security_policy_entry *e)
{
	struct portal_trust portal;
	struct err ignored;

	if (!announcement_exists(w) || !e->validate_subscription || !e->jwks_url)
		return false;
	return e->jwks_ca || !announcement_read(w->arena, w, &portal, &ignored) ||
	       str_eq(portal.issuer, e->issuer);
}

static bool issuer_is_named(const struct security *s, const struct security_policy_entry *e)
{
	vec_foreach (const struct security_entry *, named, &s->entries)
		if (str_eq(named->issuer, e->issuer) ||
			(e->shared_key && named->shared_key && !named->issuer))
			return true;
	return false;
}

static bool key_is_named(const struct world *w, const struct security *s, const char *issuer,
	const struct security_key *key)
{
	vec_foreach (const struct security_entry *, named, &s->entries) {
		if (!named->certificate || !str_eq(named->issuer, issuer))
			continue;
		const char *id = compile_key_id(w, named->certificate);

		if (id ? str_eq(id, key->id)
		       : !key->secret || str_eq(key->secret, named->certificate))
			return true;
	}
	return false;
}

/* Removes the withdrawn certificates. Returns whether the entry can still verify tokens. */
static bool entry_prune(
	const struct world *w, const struct security *s, struct security_policy_entry *e)
{
	struct vec kept = { 0 };

	vec_foreach (struct security_key *, key, &e->keys)
		if (key_is_named(w, s, e->issuer, key))
			vec_add(w->arena, &kept, key);
	e->keys = kept;
	return kept.n > 0 || e->jwks_url || e->shared_key;
}

void withdrawn_issuers_remove(
	const struct world *w, const struct security *s, struct security_policy *policy)
{
	struct vec kept = { 0 };

	vec_foreach (struct security_policy_entry *, e, &policy->entries) {
		const bool is_portal = e_i + 1 == policy->entries.n && last_entry_is_portal(w, e);
		/* Such an entry is withdrawn by removing its key; see shared_key_refresh. */
		const bool has_only_key = e->shared_key && !e->issuer;

		if (is_portal || has_only_key ||
			(type_is_kept(s, policy) && issuer_is_named(s, e) && entry_prune(w, s, e)))
			vec_add(w->arena, &kept, e);
	}
	policy->entries = kept;
}

bool key_manager_is_withdrawn(
	const struct world *w, const struct security *s, const struct security_policy *policy)
{
	vec_foreach (const struct security_policy_entry *, e, &policy->entries)
		vec_foreach (const struct security_entry *, named, &s->entries)
			if (type_is_kept(s, policy) &&
				str_eq(compile_endpoint(w->arena, named), e->endpoint))
				return false;
	return true;
}
