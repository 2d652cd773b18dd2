#include "security-svc/outdated.h"

#include <string.h>

#include "lib/api/caller/deny.h"
#include "lib/api/security.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "security-svc/shared_key.h"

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

/* An entry whose key is withdrawn stays without it, so that the settings of APIs do not change.
 * Returns whether the policy has an entry for a shared key. */
static bool shared_keys_update(
	const struct world *w, const struct security *s, struct security_policy *policy)
{
	bool has_any = false;

	vec_foreach (struct security_policy_entry *, e, &policy->entries)
		if (e->shared_key) {
			e->key = shared_key_refresh(w, s, e->shared_key, e->key);
			has_any = true;
		}
	return has_any;
}

/* Returns the live policy with the new shared keys, deny list and consumers applied, or NULL to
 * leave it unchanged. */
static const char *policy_restrict(
	const struct world *w, const struct json *live, const struct security *s)
{
	struct arena *a = w->arena;
	size_t n = 0;
	const char *text = data_entry(a, live, SECURITY_POLICY_KEY, &n);
	struct security_policy policy;
	struct err ignored;

	if (!text || !security_policy_read(a, text, n, &policy, &ignored))
		return NULL;
	const bool has_shared_keys = shared_keys_update(w, s, &policy);

	if (!has_shared_keys && !s->deny && !s->consumers.valid && !policy.consumers)
		return NULL;
	policy.deny = deny_union(a, policy.deny, s->deny);
	/* Entries that were removed give way, because gateways could not load a longer list. */
	if (s->deny && strlen(json_text(a, policy.deny)) > DENY_MAX_BYTES + DENY_RESERVE_BYTES)
		policy.deny = s->deny;
	if (policy.type == SECURITY_APIKEY && s->type == SECURITY_APIKEY &&
		(policy.consumers || s->consumers.valid))
		policy.consumers = consumers_merge(a, policy.consumers, &s->consumers);
	return json_canonical(a, security_policy_json(a, &policy));
}

void outdated_secret_apply(struct plan *p, const struct security *s)
{
	const struct ref *root = &p->world->root_ref;
	const char *name = security_policy_name(p->arena, root->name);
	const struct json *live = world_get(p->world, KIND_SECRET, root->ns, name);
	struct json *data;
	const char *text;
	struct child recorded;

	if (!live || !world_child(p->world, KIND_SECRET, name, &recorded))
		return;
	data = json_dup(p->arena, json_get(live, "data"));
	text = policy_restrict(p->world, live, s);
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
