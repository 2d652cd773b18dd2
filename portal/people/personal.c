#include "portal/people/personal.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/seal.h"
#include "portal/people/local.h"
#include "portal/people/session.h"

/* ---- storage ---- */

const char *personal_object(struct txn *t, const char *user)
{
	return arena_printf(
		t->arena, "portal-tokens-%.32s", sha256_hex(t->arena, user, strlen(user)));
}

/* Reads the ConfigMap from the API server rather than the cache, so that revocation is
 * immediate. */
static bool config_map_read(struct txn *t, const char *user, const struct json **ret)
{
	return txn_get(
		t, (struct ref){ KIND_CONFIG_MAP, t->portal->ns, personal_object(t, user) }, ret);
}

static struct personal_token *read_token(struct arena *a, const char *id, const char *text)
{
	struct personal_token *token = arena_alloc(a, sizeof(*token));
	struct err ignored;
	const struct json *v = text ? json_parse(a, text, strlen(text), &ignored) : NULL;

	*token = (struct personal_token){ .id = id,
		.name = json_get_str(v, "name") ? json_get_str(v, "name") : "",
		.created_s = json_get_int(v, "created", 0),
		.expires_s = json_get_int(v, "expires", 0),
		.session = json_get(v, "session") };
	return token;
}

static int newest_first(const void *x, const void *y)
{
	const struct personal_token *const *a = x;
	const struct personal_token *const *b = y;

	return ((*a)->created_s < (*b)->created_s) - ((*a)->created_s > (*b)->created_s);
}

bool personal_list(struct txn *t, const char *user, struct vec *ret)
{
	const struct json *object;

	*ret = (struct vec){ .n = 0 };
	if (!config_map_read(t, user, &object))
		return false;
	json_foreach (v, json_get(object, "data")) {
		struct personal_token *token = read_token(t->arena, json_key(v), json_str(v));

		if (token->expires_s > t->now_s)
			vec_add(t->arena, ret, token);
	}
	if (ret->n > 1)
		qsort(ret->at, ret->n, sizeof(*ret->at), newest_first);
	return true;
}

/* Stores the user's tokens, and deletes their ConfigMap if none are left. */
static void tokens_write(struct txn *t, const char *user, const struct vec *all)
{
	struct arena *a = t->arena;
	struct json *data = json_object(a);
	const struct json *live;
	struct json *object;

	if (!config_map_read(t, user, &live))
		return;
	vec_foreach (const struct personal_token *, token, all)
		json_set_str(a, data, token->id,
			json_text(a,
				json_format(a, "{'name':%s,'created':%l,'expires':%l,'session':%j}",
					token->name, token->created_s, token->expires_s,
					token->session)));
	object = json_format(a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
		"'labels':{%s:%s}},'data':%j}",
		t->portal->ns, personal_object(t, user), LABEL_PART_OF, PART_OF, data);
	if (!live)
		txn_create(t, object);
	else if (all->n == 0)
		txn_delete(t, live);
	else
		txn_update(t, live, object);
}

/* ---- managing tokens ---- */

static const char *mac(struct txn *t, const char *token)
{
	return seal_mac(t, "personal token", token);
}

const char *personal_add(struct txn *t, const char *user, const struct json *session,
	const struct vec *all, const char *name, int64_t life_s)
{
	const char *token = arena_printf(t->arena, PERSONAL_PREFIX "%s", secret_new(t));
	struct personal_token added = { .id = mac(t, token),
		.name = name,
		.created_s = t->now_s,
		.expires_s = t->now_s + life_s,
		.session = session };
	struct vec more = { .n = 0 };

	if (!added.id)
		return NULL;
	vec_foreach (struct personal_token *, known, all)
		vec_add(t->arena, &more, known);
	vec_add(t->arena, &more, &added);
	tokens_write(t, user, &more);
	return t->incomplete ? NULL : token;
}

void personal_remove(struct txn *t, const char *user, const struct vec *all, const char *id)
{
	struct vec rest = { .n = 0 };

	vec_foreach (struct personal_token *, known, all)
		if (!str_eq(known->id, id))
			vec_add(t->arena, &rest, known);
	if (rest.n < all->n)
		tokens_write(t, user, &rest);
}

bool personal_renew(struct txn *t, const char *user, const struct json *session)
{
	struct vec kept = { .n = 0 };
	bool is_changed = false;
	struct vec all;

	if (!personal_list(t, user, &all))
		return false;
	vec_foreach (struct personal_token *, token, &all) {
		const char *subject = json_get_str(token->session, "subject");

		/* Update only the tokens from this provider, so that those from another provider
		 * stay invalid. Drop a token that belongs to another subject. */
		if (str_eq(json_get_str(token->session, "issuer"),
			    json_get_str(session, "issuer"))) {
			is_changed = is_changed || !json_equal(token->session, session);
			if (subject && !str_eq(subject, json_get_str(session, "subject")))
				continue;
			token->session = session;
		}
		vec_add(t->arena, &kept, token);
	}
	if (is_changed)
		tokens_write(t, user, &kept);
	return !t->incomplete;
}

/* ---- checking a token ---- */

/* Checks the token with that id in a user's ConfigMap, which may be NULL. */
static bool stored_token_check(struct txn *t, const struct json *object, const char *user,
	const char *id, struct caller *ret)
{
	const struct personal_token *token =
		read_token(t->arena, id, json_get_str(json_get(object, "data"), id));

	if (token->expires_s <= t->now_s || !session_read(t, token->session, ret))
		return false;
	ret->password_mac = id;
	return str_eq(ret->user, user);
}

bool personal_check(struct txn *t, const char *user, const char *token, struct caller *ret)
{
	const struct json *object;
	const char *id;

	/* A password without the prefix causes no request to the API server. */
	if (!str_starts(token, PERSONAL_PREFIX) || !(id = mac(t, token)))
		return false;
	return config_map_read(t, user, &object) && stored_token_check(t, object, user, id, ret);
}

bool personal_is_valid(struct txn *t, const char *user, const char *id)
{
	const struct json *object =
		indexer_get(t->portal->settings, t->arena, t->portal->ns, personal_object(t, user));
	struct caller ignored;

	if (stored_token_check(t, object, user, id, &ignored))
		return true;
	/* Another replica may just have created or renewed the token. */
	return config_map_read(t, user, &object) &&
	       stored_token_check(t, object, user, id, &ignored);
}
