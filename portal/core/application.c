#include "portal/core/application.h"

#include <string.h>
#include <strings.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/entry.h"
#include "portal/core/indexer.h"

#define APICTL_APPLICATION "default-apictl-app"

enum {
	TOKEN_LIFE_S = 3600,
	DAY_S = 24 * 3600,
};

static const char *const key_types[KEY_TYPES] = { "PRODUCTION", "SANDBOX" };

const char *key_type_name(enum key_type t)
{
	return key_types[t];
}

bool key_type_parse(const char *text, enum key_type *ret)
{
	for (int t = 0; t < KEY_TYPES; t++)
		if (str_eq_nocase(text, key_types[t])) {
			*ret = (enum key_type)t;
			return true;
		}
	return false;
}

/* ---- secrets ---- */

bool secret_is_live(const struct key_secret *s, int64_t now_s)
{
	return s->expires_s == 0 || now_s < s->expires_s;
}

const struct key_secret *key_find_secret(const struct client_key *k, int64_t generation)
{
	for (size_t i = 0; i < k->n_secrets; i++)
		if (k->secrets[i].generation == generation)
			return &k->secrets[i];
	return NULL;
}

int64_t key_current_generation(const struct client_key *k, int64_t now_s)
{
	for (size_t i = k->n_secrets; i > 0; i--)
		if (secret_is_live(&k->secrets[i - 1], now_s))
			return k->secrets[i - 1].generation;
	return k->n_secrets > 0 ? k->secrets[k->n_secrets - 1].generation : k->generation;
}

void key_remove_secret(struct client_key *k, size_t i)
{
	if (k->secrets[i].generation < k->ended_below)
		k->ended_below = k->secrets[i].generation;
	k->n_secrets--;
	memmove(&k->secrets[i], &k->secrets[i + 1], (k->n_secrets - i) * sizeof(k->secrets[0]));
}

static void key_remove_first_expired(struct client_key *k, int64_t now_s)
{
	for (size_t i = 0; i < k->n_secrets; i++)
		if (!secret_is_live(&k->secrets[i], now_s)) {
			key_remove_secret(k, i);
			return;
		}
}

bool key_add_secret(struct client_key *k, int64_t now_s, int64_t expires_s)
{
	if (k->n_secrets == KEY_MAX_SECRETS)
		key_remove_first_expired(k, now_s);
	if (k->n_secrets == KEY_MAX_SECRETS)
		return false;
	k->secrets[k->n_secrets++] = (struct key_secret){
		.generation = ++k->generation, .issued_s = now_s, .expires_s = expires_s
	};
	return true;
}

void key_replace_secret(struct client_key *k, int64_t now_s)
{
	for (size_t i = 0; i < k->n_secrets; i++)
		if (secret_is_live(&k->secrets[i], now_s + SECRET_GRACE_S))
			k->secrets[i].expires_s = now_s + SECRET_GRACE_S;
	/* If the key is full of valid secrets, drop the oldest. */
	while (!key_add_secret(k, now_s, 0))
		key_remove_secret(k, 0);
}

void key_advance_id(struct client_key *k, int64_t now_s)
{
	/* The key's id, by which its tokens are revoked, includes revoked_before_s. Within a day
	 * the ids are consecutive, so that one mark revokes them all. */
	k->revoked_before_s = now_s - k->revoked_before_s > DAY_S ? now_s : k->revoked_before_s + 1;
	k->grants = NULL;
	k->ended_below = k->generation;
}

const char *secret_id(
	struct arena *a, const char *application_id, enum key_type type, int64_t generation)
{
	return arena_printf(
		a, "%s.%lld", client_id(a, application_id, type), (long long)generation);
}

/* ---- reading ---- */

static const char *text_or(const struct json *object, const char *key, const char *otherwise)
{
	const char *text = json_get_str(object, key);

	return text ? text : otherwise;
}

static void decode_secrets(const struct json *k, struct client_key *ret)
{
	const int64_t changed_s = json_get_int(k, "changed", 0);

	json_foreach (s, json_get(k, "secrets"))
		if (ret->n_secrets < KEY_MAX_SECRETS)
			ret->secrets[ret->n_secrets++] =
				(struct key_secret){ json_get_int(s, "generation", 1),
					json_get_int(s, "issued", 0), json_get_int(s, "expires", 0),
					{ json_get_str(s, "name"), json_get_str(s, "suffix") } };
	if (json_get(k, "secrets"))
		return;
	/* Earlier releases stored no list of secrets, only the current generation and the time when
	 * it changed. Rebuild the previous and the current secret from those two values. */
	if (ret->generation > 1)
		ret->secrets[ret->n_secrets++] =
			(struct key_secret){ .generation = ret->generation - 1,
				.expires_s = changed_s + SECRET_GRACE_S };
	ret->secrets[ret->n_secrets++] =
		(struct key_secret){ .generation = ret->generation, .issued_s = changed_s };
}

static void decode_key(struct arena *a, const struct json *k, struct client_key *ret)
{
	*ret = (struct client_key){ .exists = true,
		.generation = json_get_int(k, "generation", 1),
		.validity_s = json_get_int(k, "validitySeconds", TOKEN_LIFE_S),
		.callback = text_or(k, "callbackUrl", ""),
		.groups = json_texts(a, json_get(k, "ownerGroups")),
		.revoked_before_s = json_get_int(k, "revokedBefore", 0),
		.ended_below = json_get_int(k, "endedBelow", 0),
		.grants = json_get(k, "grants") };
	decode_secrets(k, ret);
}

static void decode_long_key(struct arena *a, const struct json *k, struct vec *ret)
{
	struct long_key *key = arena_alloc(a, sizeof(*key));

	*key = (struct long_key){ .id = json_get_str(k, "id"),
		.issued_s = json_get_int(k, "issued", 0),
		.expires_s = json_get_int(k, "expires", 0),
		.label = { json_get_str(k, "name"), json_get_str(k, "suffix") },
		.subscriptions = json_get(k, "subscriptions") };
	if (key->id && key_type_parse(json_get_str(k, "type"), &key->type))
		vec_add(a, ret, key);
}

static void decode_subscription(struct arena *a, const struct json *s, struct vec *ret)
{
	struct subscription *sub = arena_alloc(a, sizeof(*sub));
	const struct json *decision = json_get(s, "decision");

	*sub = (struct subscription){ .id = json_get_str(s, "id"),
		.api = json_get_str(s, "api"),
		.policy = text_or(s, "policy", "Unlimited"),
		.requested_policy = json_get_str(s, "requestedPolicy"),
		.policy_changed_s = json_get_int(s, "policyChanged", 0),
		.status = text_or(s, "status", "UNBLOCKED"),
		.since_s = json_get_int(s, "since", 0),
		.former_policy = json_get_str(s, "formerPolicy"),
		.user = json_get_str(s, "user"),
		.reason = json_get_str(s, "reason"),
		.requested_s = json_get_int(s, "requested", 0),
		.rank = json_get_int(s, "rank", 0),
		.is_provisional = json_get_bool(s, "provisional", false),
		.keeps_credentials = json_get_bool(s, SUBSCRIPTION_KEEPS_CREDENTIALS, false),
		.decision = { json_get_str(decision, "policy"),
			json_get_bool(decision, "approved", false),
			json_get_str(decision, "reason"), json_get_int(decision, "time", 0) } };
	if (sub->id && sub->api)
		vec_add(a, ret, sub);
}

void application_decode(struct arena *a, const struct json *object, struct application *ret)
{
	const struct json *spec = json_get(object, "spec");
	enum key_type type;

	*ret = (struct application){ .id = ref_of(object).name,
		.owner = text_or(spec, "owner", ""),
		.former_owner = json_get_str(spec, "formerOwner"),
		.owner_changed_s = json_get_int(spec, "ownerChanged", 0),
		.contact = json_get_str(spec, "contact"),
		.name = text_or(spec, "name", ""),
		.number = json_get_int(spec, "number", 0),
		.policy = text_or(spec, "policy", "Unlimited"),
		.description = text_or(spec, "description", ""),
		.token_type = text_or(spec, "tokenType", "JWT"),
		.attributes = json_get(spec, "attributes"),
		.object = object };
	json_foreach (k, json_get(spec, "keys"))
		if (key_type_parse(json_get_str(k, "type"), &type))
			decode_key(a, k, &ret->keys[type]);
	json_foreach (k, json_get(spec, "apiKeys"))
		decode_long_key(a, k, &ret->long_keys);
	json_foreach (s, json_get(spec, "subscriptions"))
		decode_subscription(a, s, &ret->subscriptions);
}

struct visit {
	const char *text;
	application_fn *fn;
	void *arg;
};

/* Decodes a cached application and passes it to the callback, if its JSON contains v->text. */
static bool visit_step(void *arg, const char *text, size_t n)
{
	const struct visit *v = arg;

	if (memmem(text, n, v->text, strlen(v->text))) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct application app;
		struct err impossible;

		application_decode(a, json_parse(a, text, n, &impossible), &app);
		v->fn(v->arg, &app);
	}
	return true;
}

void applications_each(
	const struct indexer *x, const char *owner, const char *text, application_fn *fn, void *arg)
{
	indexer_each(x, owner, visit_step, &(struct visit){ text, fn, arg });
}

/* ---- writing ---- */

static struct json *key_json(struct arena *a, enum key_type type, const struct client_key *k)
{
	struct json *secrets = json_array(a);
	struct json *json;

	for (const struct key_secret *s = k->secrets; s < k->secrets + k->n_secrets; s++)
		json_add(secrets,
			json_format(a,
				"{'generation':%l,'issued':%l,'expires':%l,'name':%s,'suffix':%s}",
				s->generation, s->issued_s, s->expires_s, s->label.name,
				s->label.suffix));
	json = json_format(a,
		"{'type':%s,'generation':%l,'secrets':%j,'validitySeconds':%l,'callbackUrl':%s,"
		"'ownerGroups':%j}",
		key_type_name(type), k->generation, secrets, k->validity_s,
		k->callback ? k->callback : "",
		k->groups.n > 0 ? json_of_texts(a, &k->groups) : NULL);
	if (k->revoked_before_s > 0)
		json_set_int(a, json, "revokedBefore", k->revoked_before_s);
	if (k->ended_below > 0)
		json_set_int(a, json, "endedBelow", k->ended_below);
	json_set(a, json, "grants", json_dup(a, k->grants));
	return json;
}

static struct json *long_key_json(struct arena *a, const struct long_key *k)
{
	return json_format(a,
		"{'id':%s,'type':%s,'issued':%l,'expires':%l,'name':%s,'suffix':%s,'subscriptions':%j}",
		k->id, key_type_name(k->type), k->issued_s, k->expires_s, k->label.name,
		k->label.suffix, k->subscriptions);
}

struct json *plan_decision_json(struct arena *a, const struct plan_decision *d)
{
	if (!d->policy)
		return NULL;
	return json_prune(json_format(a, "{'policy':%s,'approved':%b,'reason':%s,'time':%l}",
		d->policy, d->is_approved, d->reason, d->time_s));
}

static struct json *subscription_json(struct arena *a, const struct subscription *s)
{
	struct json *json = json_format(a,
		"{'id':%s,'api':%s,'policy':%s,'requestedPolicy':%s,'status':%s,'since':%l}", s->id,
		s->api, s->policy, s->requested_policy, s->status, s->since_s);

	if (s->policy_changed_s > 0)
		json_set_int(a, json, "policyChanged", s->policy_changed_s);
	if (s->requested_s > 0)
		json_set_int(a, json, "requested", s->requested_s);
	if (s->rank > 0)
		json_set_int(a, json, "rank", s->rank);
	if (s->is_provisional)
		json_set_bool(a, json, "provisional", true);
	if (s->keeps_credentials)
		json_set_bool(a, json, SUBSCRIPTION_KEEPS_CREDENTIALS, true);
	json_set_str(a, json, "formerPolicy", s->former_policy);
	json_set_str(a, json, "user", s->user);
	json_set_str(a, json, "reason", s->reason);
	json_set(a, json, "decision", plan_decision_json(a, &s->decision));
	return json;
}

struct json *application_json(struct arena *a, const struct application *app, const char *ns)
{
	struct json *keys = json_array(a);
	struct json *long_keys = json_array(a);
	struct json *subscriptions = json_array(a);
	struct json *object;

	for (int t = 0; t < KEY_TYPES; t++)
		if (app->keys[t].exists)
			json_add(keys, key_json(a, (enum key_type)t, &app->keys[t]));
	vec_foreach (const struct long_key *, k, &app->long_keys)
		json_add(long_keys, long_key_json(a, k));
	vec_foreach (const struct subscription *, s, &app->subscriptions)
		json_add(subscriptions, subscription_json(a, s));
	object = json_format(a,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
		"'metadata':{'namespace':%s,'name':%s},"
		"'spec':{'owner':%s,'contact':%s,'name':%s,'number':%l,'policy':%s,'description':%s,'tokenType':%s,"
		"'attributes':%j,'keys':%j,'apiKeys':%j,'subscriptions':%j}}",
		ns, app->id, app->owner, app->contact, app->name, app->number, app->policy,
		app->description, app->token_type, app->attributes, keys, long_keys, subscriptions);
	if (app->former_owner) {
		json_set_str(a, json_sub(a, object, "spec"), "formerOwner", app->former_owner);
		json_set_int(a, json_sub(a, object, "spec"), "ownerChanged", app->owner_changed_s);
	}
	return json_prune(object);
}

const char *application_owner(const struct json *object)
{
	return json_get_str(json_get(object, "spec"), "owner");
}

char *application_grant_tag(struct arena *a, const char *api, const char *scope)
{
	return arena_printf(a, "%s %s", api, scope);
}

char *application_subscriber_tag(struct arena *a, const char *api)
{
	return arena_printf(a, "subscriber:%s", api);
}

struct vec application_tags(struct arena *a, const struct json *object)
{
	struct vec tags = { 0 };

	json_foreach (s, json_path(object, "spec", "subscriptions", NULL)) {
		const char *api = json_get_str(s, "api");
		const char *status = json_get_str(s, "status");

		if (api)
			vec_add(a, &tags, arena_dup(a, api));
		if (api && !str_eq(status, "ON_HOLD") && !str_eq(status, "REJECTED"))
			vec_add(a, &tags, application_subscriber_tag(a, api));
	}
	json_foreach (k, json_path(object, "spec", "keys", NULL))
		json_foreach (scopes, json_get(k, "grants"))
			json_foreach (scope, scopes)
				vec_add(a, &tags,
					application_grant_tag(
						a, json_key(scopes), json_str(scope)));
	return tags;
}

struct subscription *application_subscription(const struct application *app, const char *api)
{
	vec_foreach (struct subscription *, s, &app->subscriptions)
		if (str_eq(s->api, api))
			return s;
	return NULL;
}

struct subscription *application_subscription_to(
	const struct application *app, const struct entry *e)
{
	struct subscription *s = application_subscription(app, e->id);

	return s ? s : application_subscription(app, e->other_id);
}

struct subscriber_visit {
	const struct entry *entry;
	const char *id; /* the entry's id that is being searched for */
	application_fn *fn;
	void *arg;
};

static void subscriber_visit_step(void *arg, const struct application *app)
{
	const struct subscriber_visit *v = arg;
	const struct subscription *s = application_subscription_to(app, v->entry);

	if (s && str_eq(s->api, v->id))
		v->fn(v->arg, app);
}

void applications_each_subscribed(const struct indexer *x, const char *owner, const struct entry *e,
	application_fn *fn, void *arg)
{
	const char *const ids[] = { e->id, e->other_id };

	for (size_t i = 0; i < ARRAY_LEN(ids) && ids[i]; i++)
		applications_each(x, owner, ids[i], subscriber_visit_step,
			&(struct subscriber_visit){ e, ids[i], fn, arg });
}

bool subscription_grants(const struct application *app, const struct subscription *s,
	const struct entry *e, enum key_type type)
{
	if (e->is_removed || (s->is_provisional && e->gateway))
		return false;
	/* Of two subscriptions to one entry, only the one that publishers see counts. */
	if (e->other_id && s != application_subscription_to(app, e))
		return false;
	return subscription_is_active(s, type);
}

bool subscription_is_waiting(const struct subscription *s)
{
	return s->requested_policy || str_eq(s->status, "ON_HOLD");
}

void subscription_rank_last(const struct application *app, struct subscription *s)
{
	int64_t highest = 0;

	/* "apictl get-keys" subscribes to an API, and expects it in the next token. */
	if (str_eq(app->name, APICTL_APPLICATION))
		return;
	vec_foreach (const struct subscription *, other, &app->subscriptions)
		if (other->rank > highest)
			highest = other->rank;
	s->rank = highest + 1;
}

void subscription_request(struct subscription *s, const char *reason, int64_t now_s)
{
	s->reason = reason;
	s->requested_s = now_s;
	s->decision = (struct plan_decision){ .policy = NULL };
}

void subscription_decide(
	struct subscription *s, bool is_approved, const char *reason, int64_t now_s)
{
	s->decision = (struct plan_decision){ s->requested_policy ? s->requested_policy : s->policy,
		is_approved, reason, now_s };
	s->requested_policy = NULL;
	s->reason = NULL;
}

bool subscription_has_block(const struct subscription *s)
{
	return str_eq(s->status, "BLOCKED") || str_eq(s->status, "PROD_ONLY_BLOCKED");
}

bool subscription_is_active(const struct subscription *s, enum key_type type)
{
	return str_eq(s->status, "UNBLOCKED") ||
	       (str_eq(s->status, "PROD_ONLY_BLOCKED") && type == KEY_SANDBOX);
}

/* ---- client ids ----
 *
 * Clients of WSO2 API Manager expect consumer keys of 28 characters [A-Za-z0-9_] that end in "a".
 * Ours contain the application's UUID, so that any replica finds the application without an index.
 * An id consists of the key type (P or S), an underscore, 25 base 32 digits and the "a". The digits
 * encode the UUID without its constant version nibble.
 */

enum {
	UUID_TEXT = 36,
	UUID_NIBBLES = 32,
	VERSION_NIBBLE = 12,
	DIGITS = 25,
};

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

static int nibble_of(char c)
{
	static const char hex[] = "0123456789abcdef";
	const char *at = c ? strchr(hex, c) : NULL;

	return at ? (int)(at - hex) : -1;
}

/* Splits a UUID into nibbles. Returns false unless it is a version 4 UUID in lower case. */
static bool uuid_read(const char *text, unsigned char ret[UUID_NIBBLES])
{
	size_t n = 0;

	if (!text || strlen(text) != UUID_TEXT)
		return false;
	for (size_t i = 0; i < UUID_TEXT; i++) {
		bool dash = i == 8 || i == 13 || i == 18 || i == 23;
		int v = nibble_of(text[i]);

		/* Expect a dash at those four positions, and a hex digit everywhere else. */
		if (dash ? text[i] != '-' : v < 0)
			return false;
		if (!dash)
			ret[n++] = (unsigned char)v;
	}
	return ret[VERSION_NIBBLE] == 4;
}

const char *client_id(struct arena *a, const char *application_id, enum key_type type)
{
	unsigned char nibbles[UUID_NIBBLES];
	char text[KEY_ID_CHARACTERS + 1] = { 0 };
	unsigned int bits = 0;
	unsigned int n_bits = 0;
	size_t n = 0;

	if (!uuid_read(application_id, nibbles))
		return NULL;
	text[n++] = type == KEY_PRODUCTION ? 'P' : 'S';
	text[n++] = '_';
	for (size_t i = 0; i < UUID_NIBBLES; i++) {
		if (i == VERSION_NIBBLE)
			continue;
		/* Collect four bits at a time, and write a digit whenever five are available. */
		bits = bits << 4 | nibbles[i];
		n_bits += 4;
		if (n_bits >= 5) {
			n_bits -= 5;
			text[n++] = digits[bits >> n_bits & 31];
		}
	}
	/* Pad the remaining bits with zeros to form the last digit. */
	text[n++] = digits[bits << (5 - n_bits) & 31];
	text[n] = 'a';
	return arena_dup(a, text);
}

bool client_id_parse(
	struct arena *a, const char *text, const char **ret_application_id, enum key_type *ret_type)
{
	char uuid[UUID_TEXT + 1] = { 0 };
	unsigned int bits = 0;
	unsigned int n_bits = 0;
	size_t n = 0;

	if (!text || strlen(text) != KEY_ID_CHARACTERS || (text[0] != 'P' && text[0] != 'S') ||
		text[1] != '_')
		return false;
	for (size_t i = 0; i < DIGITS; i++) {
		const char *at = strchr(digits, text[i + 2]);

		if (!at)
			return false;
		bits = bits << 5 | (unsigned int)(at - digits);
		n_bits += 5;
		while (n_bits >= 4 && n < UUID_TEXT) {
			n_bits -= 4;
			/* Restore the dashes and the version digit, which the id omits. */
			if (n == 8 || n == 13 || n == 18 || n == 23)
				uuid[n++] = '-';
			if (n == 14)
				uuid[n++] = '4';
			uuid[n++] = "0123456789abcdef"[bits >> n_bits & 15];
		}
	}
	*ret_application_id = arena_dup(a, uuid);
	*ret_type = text[0] == 'P' ? KEY_PRODUCTION : KEY_SANDBOX;
	/* Accept only the canonical spelling, including the padding bits and the last letter. */
	return str_eq(client_id(a, uuid, *ret_type), text);
}
