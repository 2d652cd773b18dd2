#include "portal/keys/keyring.h"

#include <stdlib.h>
#include <string.h>

#include "gateway/core/auth/jwt/jwks.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/keygen.h"

static const char *const entries[KEYRING_ROLES] = { "current.pem", "next.pem", "previous.pem",
	"api-keys.pem" };

struct keyring_cache {
	struct keyring keyring;
	struct arena *arena; /* holds the keyring's data */
	const char *version; /* the Secret's resourceVersion, or NULL if none has been read */
	uint64_t changes;    /* indexer_changes at the last comparison of the version */
	/* A generated Secret that is not stored yet, from which the keyring was read. */
	const struct json *proposal;
};

static void cache_free(void *arg)
{
	struct keyring_cache *c = arg;

	arena_free(c->arena);
}

static struct keyring_cache *cache_of(struct portal *p)
{
	if (!p->keyring) {
		p->keyring = arena_alloc(p->arena, sizeof(*p->keyring));
		arena_defer(p->arena, cache_free, p->keyring);
	}
	return p->keyring;
}

static struct ref secret_ref(const struct txn *t)
{
	return (struct ref){ KIND_SECRET, t->portal->ns, KEYRING_SECRET };
}

/* ---- writing ---- */

static void set_entry(
	struct arena *a, struct json *data, const char *key, const void *bytes, size_t n)
{
	json_set_str(a, data, key, base64_encode(a, bytes, n));
}

static void set_key(const struct txn *t, struct arena *a, struct json *data, enum keyring_role role)
{
	const char *pem = keygen_rsa(a, t->now_s);

	set_entry(a, data, entries[role], pem, strlen(pem));
}

static void set_rotated(struct arena *a, struct json *data, int64_t now_s)
{
	const char *text = arena_printf(a, "%lld", (long long)now_s);

	set_entry(a, data, "rotated", text, strlen(text));
}

static struct json *secret_of(const struct txn *t, struct arena *a, const struct json *data)
{
	return json_format(a,
		"{'apiVersion':'v1','kind':'Secret','type':'Opaque','metadata':{'namespace':%s,"
		"'name':%s,'labels':{%s:%s}},'data':%j}",
		t->portal->ns, KEYRING_SECRET, LABEL_PART_OF, PART_OF, data);
}

static struct json *new_secret(const struct txn *t, struct arena *a)
{
	uint64_t master[KEYRING_MASTER_BYTES / sizeof(uint64_t)];
	struct json *data = json_object(a);

	for (size_t i = 0; i < ARRAY_LEN(master); i++)
		master[i] = t->clock->random(t->clock->self);
	set_entry(a, data, "master", master, sizeof(master));
	set_key(t, a, data, KEYRING_CURRENT);
	set_key(t, a, data, KEYRING_NEXT);
	set_key(t, a, data, KEYRING_API_KEYS);
	set_rotated(a, data, t->now_s);
	return secret_of(t, a, data);
}

/* ---- reading ---- */

static bool read_keys(struct arena *a, const struct json *secret, struct keyring *k)
{
	struct json *list = json_array(a);

	for (int role = 0; role < KEYRING_ROLES; role++) {
		struct json *jwk;
		size_t n;
		const char *pem = data_entry(a, secret, entries[role], &n);

		/* There is no previous key before the first rotation. */
		if (!pem && role == KEYRING_PREVIOUS)
			continue;
		if (!pem || !signing_key_read(a, pem, n, &k->keys[role]))
			return false;
		jwk = json_dup(a, k->keys[role].jwk);
		if (role == KEYRING_API_KEYS)
			json_set_bool(a, jwk, PORTAL_JWK_API_KEYS, true);
		json_add(list, jwk);
	}
	k->jwks = json_text(a, json_format(a, "{'keys':%j}", list));
	return true;
}

static bool read_secret(struct keyring_cache *c, const struct json *secret)
{
	const char *master;
	const char *rotated;
	size_t n;

	arena_free(c->arena);
	c->arena = arena_new();
	c->keyring = (struct keyring){ .rotated_s = 0 };
	c->version = NULL;
	master = data_entry(c->arena, secret, "master", &n);
	if (!master || n != KEYRING_MASTER_BYTES)
		return false;
	memcpy(c->keyring.master, master, n);
	rotated = data_entry(c->arena, secret, "rotated", NULL);
	c->keyring.rotated_s = rotated ? strtoll(rotated, NULL, 10) : 0;
	return read_keys(c->arena, secret, &c->keyring);
}

static bool write_is_queued(const struct txn *t)
{
	vec_foreach (const struct txn_change *, change, &t->changes)
		if (ref_eq(change->ref, secret_ref(t)))
			return true;
	return false;
}

/* Generates a keyring and queues the creation of its Secret. Another replica may create the Secret
 * first. The write then conflicts before a response is sent, so no client gets a token that was
 * signed with the discarded keys. */
static const struct keyring *keyring_propose(struct txn *t, struct keyring_cache *c)
{
	if (!c->proposal) {
		c->proposal = new_secret(t, t->portal->arena);
		if (!read_secret(c, c->proposal))
			abort(); /* cannot happen, because new_secret made it */
	}
	if (!write_is_queued(t))
		txn_create(t, json_dup(t->arena, c->proposal));
	return &c->keyring;
}

const struct keyring *keyring_get(struct txn *t)
{
	struct keyring_cache *c = cache_of(t->portal);
	const struct indexer *secrets = t->portal->secrets;
	const struct json *secret;

	/* If no watched Secret has changed, the keyring is still current. */
	if (c->version && c->changes == indexer_changes(secrets))
		return &c->keyring;
	secret = indexer_get(secrets, t->arena, t->portal->ns, KEYRING_SECRET);
	/* The cache may lag, so ask the API server before generating new keys. */
	if (!secret && !txn_get(t, secret_ref(t), &secret))
		return NULL;
	if (!secret)
		return keyring_propose(t, c);
	c->changes = indexer_changes(secrets);
	if (str_eq(c->version, meta_version(secret)))
		return &c->keyring;
	c->proposal = NULL;
	if (!read_secret(c, secret)) {
		fault_reply(t, 500,
			"Secret %s/%s is damaged: restore it, or delete it, which invalidates all tokens and "
			"client secrets",
			t->portal->ns, KEYRING_SECRET);
		return NULL;
	}
	c->version = arena_dup(c->arena, meta_version(secret));
	return &c->keyring;
}

void keyring_maintain(struct txn *t)
{
	const struct keyring *k = keyring_get(t);
	const struct json *secret;
	struct json *data;

	if (!k)
		return;
	t->response.status = 204;
	secret = indexer_get(t->portal->secrets, t->arena, t->portal->ns, KEYRING_SECRET);
	if (!secret || t->now_s < k->rotated_s + KEYRING_ROTATION_S)
		return;
	/* Rotate: the current key becomes the previous one, and the next key the current one. */
	data = json_dup(t->arena, json_get(secret, "data"));
	json_set_str(t->arena, data, entries[KEYRING_PREVIOUS],
		json_get_str(data, entries[KEYRING_CURRENT]));
	json_set_str(t->arena, data, entries[KEYRING_CURRENT],
		json_get_str(data, entries[KEYRING_NEXT]));
	set_key(t, t->arena, data, KEYRING_NEXT);
	set_rotated(t->arena, data, t->now_s);
	txn_update(t, secret, secret_of(t, t->arena, data));
}
