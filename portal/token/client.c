#include "portal/token/client.h"

#include <openssl/crypto.h>
#include <string.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/seal.h"

static char *secret_of(
	struct txn *t, const struct application *app, enum key_type type, int64_t generation)
{
	return seal_mac(t, "client secret",
		arena_printf(t->arena, "%s %s %lld", app->id, key_type_name(type),
			(long long)generation));
}

char *client_secret(struct txn *t, const struct application *app, enum key_type type)
{
	return secret_of(t, app, type, key_current_generation(&app->keys[type], t->now_s));
}

static bool is_equal(const char *expected, const char *secret)
{
	return expected && strlen(secret) == SEAL_MAC_CHARACTERS &&
	       CRYPTO_memcmp(expected, secret, SEAL_MAC_CHARACTERS) == 0;
}

int64_t client_secret_generation(
	struct txn *t, const struct application *app, enum key_type type, const char *secret)
{
	const struct client_key *k = &app->keys[type];

	for (size_t i = k->exists ? k->n_secrets : 0; i > 0; i--) {
		const struct key_secret *s = &k->secrets[i - 1];

		if (secret_is_live(s, t->now_s) &&
			is_equal(secret_of(t, app, type, s->generation), secret))
			return s->generation;
	}
	return 0;
}

static bool read_application(
	struct txn *t, const struct json *object, enum key_type type, struct application *ret)
{
	if (!object || meta_deleting(object))
		return false;
	application_decode(t->arena, object, ret);
	return ret->keys[type].exists;
}

bool client_find(
	struct txn *t, const char *id, struct application *ret_app, enum key_type *ret_type)
{
	const struct json *object;
	const char *name;

	*ret_app = (struct application){ .id = NULL };
	if (!client_id_parse(t->arena, id, &name, ret_type))
		return false;
	object = indexer_get(t->portal->applications, t->arena, t->portal->ns, name);
	if (!object &&
		!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, t->portal->ns, name }, &object))
		return false;
	return read_application(t, object, *ret_type, ret_app);
}

/* Checks the secret against the cached application first. On a mismatch, the application is read
 * from the API server, because another replica may have just added the secret. */
int64_t client_find_by_secret(struct txn *t, const char *id, const char *secret,
	struct application *ret_app, enum key_type *ret_type)
{
	const int64_t generation = client_find(t, id, ret_app, ret_type)
					   ? client_secret_generation(t, ret_app, *ret_type, secret)
					   : 0;
	const struct json *object;

	if (generation > 0 || t->incomplete || !ret_app->id)
		return generation;
	if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, t->portal->ns, ret_app->id },
		    &object) ||
		!read_application(t, object, *ret_type, ret_app))
		return 0;
	return client_secret_generation(t, ret_app, *ret_type, secret);
}
