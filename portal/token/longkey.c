#include "portal/token/longkey.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/keys/marks.h"
#include "portal/token/access.h"
#include "portal/token/claims.h"
#include "portal/token/coverage.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/live.h"

enum {
	MAX_CLAIMS = ACCESS_MAX_BYTES / 2,
};

void api_key_queue_event(struct txn *t, const struct application *app, enum key_type type,
	const char *id, const char *what)
{
	txn_event(t, what, arena_printf(t->arena, "%s/%s", app->owner, app->name),
		json_format(t->arena,
			"{'id':%s,'application':%s,'name':%s,'owner':%s,'type':%s,'user':%s}", id,
			app->id, app->name, app->owner, key_type_name(type), t->caller.user));
}

/* Removes expired keys. A key that gateways may still accept is kept, so that it ends with its
 * subscription. If the application needs the room, such a key is revoked instead. */
static bool forget_expired(struct txn *t, struct application *app)
{
	const bool is_full = app->long_keys.n >= APPLICATION_MAX_API_KEYS;
	struct vec revoked = { .n = 0 };
	struct vec kept = { .n = 0 };

	vec_foreach (struct long_key *, k, &app->long_keys) {
		if (expiry_has_passed_everywhere(k->expires_s, t->now_s))
			continue;
		if (is_full && k->expires_s > 0 && k->expires_s <= t->now_s)
			vec_add(t->arena, &revoked, k);
		else
			vec_add(t->arena, &kept, k);
	}
	app->long_keys = kept;
	return denylist_add_keys(t, app, &revoked);
}

bool long_keys_forget_revoked(struct txn *t, struct application *app)
{
	struct vec kept = { .n = 0 };

	vec_foreach (struct long_key *, k, &app->long_keys) {
		bool is_revoked;

		if (!denylist_has(t, app, k->id, &is_revoked))
			return false;
		if (!is_revoked)
			vec_add(t->arena, &kept, k);
	}
	app->long_keys = kept;
	return true;
}

/* ---- issuing ---- */

static const char *new_id(struct txn *t, const char *family)
{
	uint64_t bits[2] = { t->clock->random(t->clock->self), t->clock->random(t->clock->self) };

	return arena_printf(
		t->arena, "%s.%s", family, base64url_encode(t->arena, bits, sizeof(bits)));
}

/* Returns the ids of the subscriptions that a new key covers. Responds with 409 and returns NULL if
 * some of them did not fit into its claims. */
static struct json *subscriptions_covered(
	struct txn *t, const struct vec *apis, const struct json *claims)
{
	const size_t n_listed = json_len(json_get(claims, "subscribedAPIs"));
	struct json *ids = json_array(t->arena);

	if (n_listed < apis->n) {
		fault_reply(t, 409,
			"an API key has room for only %zu of these %zu APIs: select fewer APIs (apiIds), and create another key for the rest",
			n_listed, apis->n);
		return NULL;
	}
	vec_foreach (const struct subscribed *, s, apis)
		json_add_str(t->arena, ids, s->subscription->id);
	return ids;
}

struct long_key *long_key_issue(struct txn *t, struct application *app, enum key_type type,
	const struct vec *resources, int64_t validity_s, const char **ret_text)
{
	const struct keyring *k = keyring_get(t);
	const char *family = k ? denylist_next_key_family(t, app, type) : NULL;
	const struct vec apis = claims_apis(t, app, type, resources);
	struct json *claims = claims_of(t, app, type, &apis, MAX_CLAIMS);
	const struct json *covered = family ? subscriptions_covered(t, &apis, claims) : NULL;
	struct long_key *key;

	if (!covered || !suspension_require_none(t, app->owner) ||
		!live_require_room(t, app->owner) || !long_keys_forget_revoked(t, app) ||
		!forget_expired(t, app))
		return NULL;
	if (app->long_keys.n >= APPLICATION_MAX_API_KEYS) {
		fault_reply(t, 409, "application %s has %d API keys: revoke one that is not used",
			app->name, APPLICATION_MAX_API_KEYS);
		return NULL;
	}
	key = arena_alloc(t->arena, sizeof(*key));
	*key = (struct long_key){ .id = new_id(t, family),
		.type = type,
		.issued_s = t->now_s,
		.expires_s = validity_s > 0 ? t->now_s + validity_s : 0,
		.subscriptions = covered };
	vec_add(t->arena, &app->long_keys, key);
	json_set_str(t->arena, claims, "aud", API_KEY_AUDIENCE);
	json_set_int(t->arena, claims, "iat", t->now_s);
	if (key->expires_s > 0)
		json_set_int(t->arena, claims, "exp", key->expires_s);
	json_set_str(t->arena, claims, "jti", key->id);
	*ret_text = signing_token(t->arena, &k->keys[KEYRING_API_KEYS], claims);
	return key;
}

/* ---- revoking ---- */

bool long_key_revoke_id(struct txn *t, struct application *app, const char *id, int64_t expires_s)
{
	struct vec revoked = { .n = 0 };
	struct vec kept = { .n = 0 };

	vec_foreach (struct long_key *, key, &app->long_keys)
		vec_add(t->arena, str_eq(key->id, id) ? &revoked : &kept, key);
	app->long_keys = kept;
	/* A restored application does not list the keys that were issued after its backup. */
	return revoked.n > 0 ? denylist_add_keys(t, app, &revoked)
			     : denylist_add(t, app, id, expires_s);
}

const struct json *long_key_claims(struct txn *t, const char *text)
{
	const struct keyring *k = keyring_get(t);

	return k ? signing_verify(t->arena, &k->keys[KEYRING_API_KEYS], text) : NULL;
}

bool long_key_revoke_presented(struct txn *t, const struct json *claims)
{
	const char *id = json_get_str(claims, "jti");
	const struct json *named = json_get(claims, "application");
	struct application app = { .owner = json_get_str(named, "owner"),
		.name = json_get_str(named, "name") };
	const struct json *object;
	enum key_type type;

	if (!client_id_parse(t->arena, json_get_str(claims, "client_id"), &app.id, &type) ||
		!txn_get(
			t, (struct ref){ KIND_PORTAL_APPLICATION, t->portal->ns, app.id }, &object))
		return false;
	/* A key outlives an application that was deleted with kubectl, or lost in a restore. */
	if (object)
		application_decode(t->arena, object, &app);
	if (!long_key_revoke_id(t, &app, id, json_get_int(claims, "exp", 0)))
		return false;
	if (object)
		txn_update(t, object, application_json(t->arena, &app, t->portal->ns));
	api_key_queue_event(t, &app, type, id, "apikey.revoked");
	return true;
}

const char *long_key_revoke(
	struct txn *t, struct application *app, enum key_type type, const char *text)
{
	const struct json *claims = long_key_claims(t, text);
	const char *id;

	if (!keyring_get(t))
		return NULL;
	if (!claims ||
		!str_eq(json_get_str(claims, "client_id"), client_id(t->arena, app->id, type))) {
		fault_reply(t, 400, "apikey: is not a %s API key of application \"%s\"",
			key_type_name(type), app->name);
		return NULL;
	}
	id = json_get_str(claims, "jti");
	return long_key_revoke_id(t, app, id, json_get_int(claims, "exp", 0)) ? id : NULL;
}

bool long_keys_revoke_for(struct txn *t, struct application *app, const struct subscription *s)
{
	const struct entry *e = catalog_remembered(t->portal->catalog, s->api);
	struct vec revoked = { .n = 0 };
	struct vec kept = { .n = 0 };

	vec_foreach (struct long_key *, k, &app->long_keys)
		vec_add(t->arena, long_key_covers(k, s, e) ? &revoked : &kept, k);
	app->long_keys = kept;
	return denylist_add_keys(t, app, &revoked);
}

bool long_keys_revoke_all(struct txn *t, struct application *app)
{
	const struct vec all = app->long_keys;

	app->long_keys = (struct vec){ .n = 0 };
	/* Wildcards also cover the families that keys of earlier releases share. */
	vec_foreach (const struct long_key *, k, &all)
		if (!denylist_add(t, app,
			    arena_printf(t->arena, "%.*s.*", (int)strcspn(k->id, "."), k->id),
			    k->expires_s))
			return false;
	return denylist_add_keys(t, app, &all);
}
