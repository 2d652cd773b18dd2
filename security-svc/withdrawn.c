#include "security-svc/withdrawn.h"

#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"
#include "security-svc/announcement.h"
#include "security-svc/compile.h"
#include "security-svc/narrowing.h"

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

static bool certificate_has_key(
	const struct world *w, const char *certificate, const struct security_key *key)
{
	const char *id = compile_key_id(w, certificate);

	return id ? str_eq(id, key->id) : !key->secret || str_eq(key->secret, certificate);
}

static bool key_is_named(const struct world *w, const struct security *s, const char *issuer,
	const struct security_key *key)
{
	vec_foreach (const struct security_entry *, named, &s->entries)
		if (named->certificate && str_eq(named->issuer, issuer) &&
			certificate_has_key(w, named->certificate, key))
			return true;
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

/* Returns whether an entry of the spec is about the tokens that the policy's entry verifies. */
static bool entry_is_continued(const struct world *w, const struct security_policy_entry *e,
	const struct security_entry *named)
{
	const struct shared_key_ref *ref = named->shared_key;

	if (ref)
		return ref->secret && ref->entry &&
		       str_eq(shared_key_name(w->arena, ref), e->shared_key);
	if (!str_eq(named->issuer, e->issuer))
		return false;
	vec_foreach (const struct security_key *, key, &e->keys)
		if (named->certificate && certificate_has_key(w, named->certificate, key))
			return true;
	return !named->certificate && e->jwks_url;
}

/* Returns the parts of the entry that the spec's audiences and claims still admit. */
static struct vec entry_narrow(const struct world *w, const struct security *s,
	struct security_policy_entry *e, bool is_portal)
{
	struct vec successors = { 0 };

	vec_foreach (const struct security_entry *, named, &s->entries) {
		struct security_entry *successor = arena_alloc(w->arena, sizeof(*successor));

		/* As in a valid Security, the portal's entry takes only claims from the spec. */
		*successor =
			is_portal ? (struct security_entry){ .claims = named->claims } : *named;
		if (is_portal ? !named->certificate && str_eq(named->jwks_url, e->jwks_url)
			      : entry_is_continued(w, e, named))
			vec_add(w->arena, &successors, successor);
	}
	return narrowing_apply(w->arena, e, &successors);
}

/* Returns a copy of the entry for each of its certificates, and one for its URL or shared key. */
static struct vec entry_split(struct arena *a, const struct security_policy_entry *e)
{
	const size_t n = e->keys.n + (e->jwks_url || e->shared_key);
	struct vec copies = { 0 };

	for (size_t i = 0; i < n; i++) {
		struct security_policy_entry *copy = arena_alloc(a, sizeof(*copy));

		*copy = *e;
		copy->keys = (struct vec){ 0 };
		if (i < e->keys.n) {
			copy->jwks_url = NULL;
			vec_add(a, &copy->keys, e->keys.at[i]);
		}
		vec_add(a, &copies, copy);
	}
	return copies;
}

/* Adds the entry to `kept`, or what is left of it. The policy has merged the keys that had the same
 * rules, and the spec may now have other rules for each. */
static void entry_keep(const struct world *w, const struct security *s,
	struct security_policy_entry *e, bool is_portal, struct vec *kept)
{
	const struct vec copies = entry_split(w->arena, e);
	const size_t before = kept->n;
	bool is_whole = true;

	vec_foreach (struct security_policy_entry *, copy, &copies) {
		const struct vec parts = entry_narrow(w, s, copy, is_portal);

		is_whole = is_whole && parts.n == 1 && parts.at[0] == copy;
		vec_foreach (struct security_policy_entry *, part, &parts)
			vec_add(w->arena, kept, part);
	}
	if (!is_whole)
		return;
	kept->n = before;
	vec_add(w->arena, kept, e);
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
			entry_keep(w, s, e, is_portal, &kept);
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
