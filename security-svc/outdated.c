#include "security-svc/outdated.h"

#include <string.h>

#include "lib/api/caller/deny.h"
#include "lib/api/caller/expiry.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "security-svc/compile.h"
#include "security-svc/narrowing.h"
#include "security-svc/shared_key.h"
#include "security-svc/withdrawn.h"

static bool consumer_has_key(const struct json *consumer, const struct map *hashes)
{
	json_foreach (hash, json_get(consumer, "keySha256"))
		if (map_get(hashes, span_of(json_str(hash))))
			return true;
	return false;
}

/* Returns a consumer's last valid form with only the keys that its invalid entry still lists, or
 * NULL if no key is left. */
static struct json *consumer_keep(
	struct arena *a, const struct json *last, const struct map *invalid)
{
	const char *name = json_get_str(last, "name");
	struct json *hashes = json_array(a);
	struct json *kept;

	json_foreach (hash, json_get(last, "keySha256"))
		if (name && json_is_str(hash) &&
			map_get(invalid, span_of(consumer_key_id(a, name, json_str(hash)))))
			json_add_str(a, hashes, json_str(hash));
	if (json_len(hashes) == 0)
		return NULL;
	kept = json_dup(a, last);
	json_set(a, kept, "keySha256", hashes);
	return kept;
}

/* Returns the consumers to use while the Security is invalid. A consumer whose entry has errors
 * keeps its last valid form. The valid entries are added, unless their name or one of their keys
 * belongs to such a consumer. The maps serve as sets. */
static struct json *consumers_merge(
	struct arena *a, const struct json *last, const struct consumers *wanted)
{
	struct json *merged = json_array(a);
	struct map invalid = { 0 }, kept_names = { 0 }, kept_hashes = { 0 };

	vec_foreach (const char *, id, &wanted->invalid)
		map_set(a, &invalid, span_of(id), merged);
	json_foreach (consumer, last) {
		struct json *kept = consumer_keep(a, consumer, &invalid);

		if (!kept)
			continue;
		json_add(merged, kept);
		map_set(a, &kept_names, span_of(json_get_str(kept, "name")), merged);
		json_foreach (hash, json_get(kept, "keySha256"))
			map_set(a, &kept_hashes, span_of(json_str(hash)), merged);
	}
	json_foreach (consumer, wanted->valid)
		if (!map_get(&kept_names, span_of(json_get_str(consumer, "name"))) &&
			!consumer_has_key(consumer, &kept_hashes))
			json_add(merged, json_dup(a, consumer));
	return merged;
}

/* An entry whose key is withdrawn stays without it, so that the settings of APIs do not change. */
static void shared_keys_update(
	const struct world *w, const struct security *s, struct security_policy *policy)
{
	vec_foreach (struct security_policy_entry *, e, &policy->entries)
		if (e->shared_key)
			e->key = shared_key_refresh(w, s, e->shared_key);
}

/* Returns whether the field `credentials` with this user name still means a user of the policy. If
 * the type is misspelled, a new name could also be the gateway's login at a key manager. */
static bool user_is_meant(
	const struct security *s, const struct security_policy *policy, const char *name)
{
	if (s->type != SECURITY_UNKNOWN)
		return s->type == policy->type;
	vec_foreach (const struct security_policy_entry *, e, &policy->entries)
		if (str_eq(e->username, name))
			return true;
	return false;
}

/* Returns an entry (struct security_policy_entry *) for each listed user whose Secret is valid. */
static struct vec users_compile(
	const struct world *w, const struct security *s, const struct security_policy *policy)
{
	struct vec users = { 0 };

	vec_foreach (const struct security_entry *, e, &s->entries) {
		struct security_policy_entry *user = arena_alloc(w->arena, sizeof(*user));

		if (e->credentials && compile_user(w, e->credentials, user) &&
			user_is_meant(s, policy, user->username))
			vec_add(w->arena, &users, user);
	}
	return users;
}

/* Replaces the users who may request API keys, and the key that signs those. Each entry also has a
 * rule for accepting keys, which stays. A user beyond the last entry gets a copy of the first. */
static void key_users_update(
	const struct world *w, const struct security *s, struct security_policy *policy)
{
	static const struct security_policy_entry nobody = { 0 };
	const struct vec users = users_compile(w, s, policy);
	const char *key = compile_signing_key(w);
	struct vec *entries = &policy->entries;

	while (entries->n > 0 && entries->n < users.n) {
		struct security_policy_entry *copy = arena_alloc(w->arena, sizeof(*copy));

		*copy = *(struct security_policy_entry *)entries->at[0];
		vec_add(w->arena, entries, copy);
	}
	for (size_t i = 0; i < entries->n; i++) {
		const struct security_policy_entry *user = i < users.n ? users.at[i] : &nobody;
		struct security_policy_entry *e = entries->at[i];

		e->username = user->username;
		e->password = user->password;
		e->scopes = user->scopes;
		if (key)
			e->key = key;
	}
}

const char *outdated_policy(const struct world *w, const struct security *s, struct span last)
{
	struct arena *a = w->arena;
	struct security_policy policy;
	struct err ignored;

	if (!last.at || !security_policy_read(a, last.at, last.n, &policy, &ignored))
		return NULL;
	policy.closure = s->is_deny_too_large ? SECURITY_DENY_TOO_LARGE : NULL;
	if (policy.type == SECURITY_JWT) {
		withdrawn_issuers_remove(w, s, &policy);
		shared_keys_update(w, s, &policy);
	} else if (policy.type == SECURITY_BASIC) {
		policy.entries = users_compile(w, s, &policy);
	} else if (policy.type == SECURITY_APIKEY) {
		key_users_update(w, s, &policy);
	} else if (!policy.closure && key_manager_is_withdrawn(w, s, &policy)) {
		policy.closure = SECURITY_OTHER_KEY_MANAGER;
	}
	if (policy.type == SECURITY_OAUTH || policy.type == SECURITY_APIKEY)
		narrowing_replace_audiences(s, &policy);
	policy.deny = deny_union(a, policy.deny, s->deny);
	/* Entries that were removed give way, because gateways could not load a longer list. */
	if (s->deny && strlen(json_text(a, policy.deny)) > DENY_MAX_BYTES + DENY_RESERVE_BYTES)
		policy.deny = s->deny;
	if (policy.type == SECURITY_APIKEY && s->type == SECURITY_APIKEY &&
		(policy.consumers || s->consumers.valid))
		policy.consumers = expiry_apply(
			a, consumers_merge(a, policy.consumers, &s->consumers), w->now_s);
	return json_canonical(a, security_policy_json(a, &policy));
}

void outdated_secret_apply(struct plan *p, const struct security *s)
{
	const struct ref *root = &p->world->root_ref;
	const char *name = security_policy_name(p->arena, root->name);
	const struct json *live = world_get(p->world, KIND_SECRET, root->ns, name);
	struct json *data;
	const char *text;
	struct span last = { 0 };
	struct child recorded;

	if (!live || !world_child(p->world, KIND_SECRET, name, &recorded))
		return;
	data = json_dup(p->arena, json_get(live, "data"));
	last.at = data_entry(p->arena, live, SECURITY_POLICY_KEY, &last.n);
	text = outdated_policy(p->world, s, last);
	if (text)
		json_set_str(p->arena, data, SECURITY_POLICY_KEY,
			base64_encode(p->arena, text, strlen(text)));
	plan_apply_secret(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,"
			"'annotations':{'" ANNOTATION_OUTDATED
			"':'true'}},'type':'Opaque','data':%j}",
			name, data),
		live);
}
