/* An application of the portal: who owns it, its keys, the APIs that it subscribed to.
 *
 * One PortalApplication object each, named by the application's id. Changes are made on a decoded
 * copy, which application_json turns into the object to be written.
 */
#ifndef PORTAL_CORE_APPLICATION_H
#define PORTAL_CORE_APPLICATION_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/vec.h"

struct arena;
struct indexer;
struct json;

enum {
	APPLICATION_MAX_PER_OWNER = 500, /* each may need four wildcards in the denylist */
	APPLICATION_MAX_PER_CUSTOMER = 20,
	APPLICATION_MAX_SUBSCRIPTIONS = 1000,
	APPLICATION_MAX_API_KEYS = 100,
	KEY_ID_CHARACTERS = 28,
	SECRET_GRACE_S = 3600, /* how long a secret is accepted after regenerate-secret */
	KEY_MAX_SECRETS = 2,
};

enum key_type {
	KEY_PRODUCTION,
	KEY_SANDBOX,
	KEY_TYPES,
};

const char *key_type_name(enum key_type t);		   /* "PRODUCTION" */
bool key_type_parse(const char *text, enum key_type *ret); /* any case */

/* How people recognise a secret or an API key. Either may be NULL. */
struct key_label {
	const char *name;
	const char *suffix; /* its last characters */
};

struct key_secret {
	int64_t generation; /* from 1 */
	int64_t issued_s;
	int64_t expires_s; /* 0: never */
	struct key_label label;
};

/* An OAuth client: its id names application and type, its secret is derived (token/keys/seal.h). */
struct client_key {
	bool exists;
	int64_t generation;			    /* the last one that was issued */
	struct key_secret secrets[KEY_MAX_SECRETS]; /* not revoked, oldest first */
	size_t n_secrets;
	int64_t validity_s; /* of tokens */
	const char *callback;
	struct vec groups; /* const char *: the owner's, when the secret was last changed; for
			      scopes that need one */
	int64_t revoked_before_s; /* tokens that were issued earlier are refused; 0: none */
};

bool secret_is_live(const struct key_secret *s, int64_t now_s);

/* Takes the place of an expired one if need be. False: all places have live secrets. */
bool key_add_secret(struct client_key *k, int64_t now_s, int64_t expires_s);
void key_remove_secret(struct client_key *k, size_t i);

/* Adds one without an end. Of the others the newest stays, for SECRET_GRACE_S at most. */
void key_replace_secret(struct client_key *k, int64_t now_s);

/* Changes revoked_before_s, also within one second: new tokens get ids that are not revoked. */
void key_advance_id(struct client_key *k, int64_t now_s);

/* A long-lived key for APIs whose document accepts them. */
struct long_key {
	const char *id; /* the key's jti */
	enum key_type type;
	int64_t issued_s;
	int64_t expires_s; /* 0: never */
	struct key_label label;
};

/* A publisher's response to the last request of a subscription. */
struct plan_decision {
	const char *policy; /* that was requested; NULL: there is no decision */
	bool is_approved;
	const char *reason; /* the publisher's; NULL: none */
	int64_t time_s;
};

struct subscription {
	const char *id;
	const char *api;	      /* id of the entry in the catalog */
	const char *policy;	      /* the plan */
	const char *requested_policy; /* another plan that waits for approval; NULL: none */
	int64_t policy_changed_s;     /* 0: never */
	const char *status;	      /* UNBLOCKED, BLOCKED, PROD_ONLY_BLOCKED, ON_HOLD, REJECTED */
	int64_t since_s;
	const char *former_policy; /* before policy_changed_s; NULL: none */
	const char *user;	   /* who subscribed, or made the last request; NULL: not known */
	const char *reason;	   /* for the request that waits; NULL: none */
	int64_t requested_s;	   /* of that request; 0: not known */
	struct plan_decision decision;
};

struct application {
	const char *id;
	const char *owner;   /* see owner.h */
	const char *contact; /* an email address; NULL: none */
	const char *name;
	int64_t number; /* unique in the installation: gateways count limits by it */
	const char *policy;
	const char *description;
	const char *token_type; /* "JWT" or "OAUTH" */
	const struct json *attributes;
	struct client_key keys[KEY_TYPES];
	struct vec long_keys;	   /* struct long_key * */
	struct vec subscriptions;  /* struct subscription * */
	const struct json *object; /* what it was decoded from; NULL: new */
};

/* Total: what is missing in the object gets its default. */
void application_decode(struct arena *a, const struct json *object, struct application *ret);

/* The object to be written, in namespace ns. */
struct json *application_json(struct arena *a, const struct application *app, const char *ns);

/* Calls fn for each application of the owner (NULL: of all) whose object contains the text. The
 * application is valid only during the call. */
typedef void application_fn(void *arg, const struct application *app);
void applications_each(const struct indexer *x, const char *owner, const char *text,
	application_fn *fn, void *arg);

/* The group under which an indexer keeps applications. */
const char *application_owner(const struct json *object);

struct subscription *application_subscription(const struct application *app, const char *api);

/* Whether the subscription, or another plan for it, waits for a publisher. */
bool subscription_is_waiting(const struct subscription *s);

/* Records the time of a request, and forgets the last decision. */
void subscription_request(struct subscription *s, const char *reason, int64_t now_s);

/* Records the decision on what waits. The caller then changes the status or the plan. */
void subscription_decide(
	struct subscription *s, bool is_approved, const char *reason, int64_t now_s);

/* {policy, approved, reason, time}; NULL: there is none. */
struct json *plan_decision_json(struct arena *a, const struct plan_decision *d);

/* Whether calls are let through: with a blocked one they are not. */
bool subscription_is_active(const struct subscription *s, enum key_type type);

/* The client id of an application's key: 28 characters, of which everybody can read application
 * and type. NULL text or another one: false. */
const char *client_id(struct arena *a, const char *application_id, enum key_type type);
bool client_id_parse(struct arena *a, const char *text, const char **ret_application_id,
	enum key_type *ret_type);

/* How pages and usage name a secret: "<client id>.<generation>". */
const char *secret_id(
	struct arena *a, const char *application_id, enum key_type type, int64_t generation);

#endif
