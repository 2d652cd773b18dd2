/* An application is a client program that a developer has registered in the portal. It has an
 * owner, credentials, and subscriptions to APIs.
 *
 * Each application is stored as a PortalApplication whose name is the application's id. To change
 * an application, edit a decoded copy and write the result of application_json.
 */
#ifndef PORTAL_CORE_APPLICATION_H
#define PORTAL_CORE_APPLICATION_H

#include <stdint.h>

#include "lib/base/vec.h"

struct arena;
struct entry;
struct indexer;
struct json;

/* Only an application whose JSON has this text has a subscription with keeps_credentials. */
#define SUBSCRIPTION_KEEPS_CREDENTIALS "keepsCredentials"

enum {
	APPLICATION_MAX_PER_OWNER = 500,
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

const char *key_type_name(enum key_type t);		   /* such as "PRODUCTION" */
bool key_type_parse(const char *text, enum key_type *ret); /* case-insensitive */

/* Helps users to recognise a secret or an API key. Both members may be NULL. */
struct key_label {
	const char *name;
	const char *suffix; /* the last characters of the secret or key */
};

struct key_secret {
	int64_t generation; /* starts at 1 */
	int64_t issued_s;
	int64_t expires_s; /* 0 if it never expires */
	struct key_label label;
};

/* An OAuth client. Its id encodes the application and the key type. Its secrets are derived, and
 * never stored (keys/seal.h). */
struct client_key {
	bool exists;
	int64_t generation;			    /* of the latest secret */
	struct key_secret secrets[KEY_MAX_SECRETS]; /* not revoked, oldest first */
	size_t n_secrets;
	/* The secrets below this generation are either listed above, or have no valid token left.
	 */
	int64_t ended_below;
	int64_t validity_s;   /* the lifetime of its tokens */
	const char *callback; /* the OAuth callback URL */
	/* The owner's groups (const char *) when a secret last changed. They decide on scopes
	 * unless a sign-in has recorded the owner's groups (people/binding.h). */
	struct vec groups;
	int64_t revoked_before_s; /* part of the ids of its tokens: see key_advance_id */
	/* {"<API's id>": ["<scope>"]} for the tokens with the present id, or NULL (token/grants.h).
	 */
	const struct json *grants;
};

bool secret_is_live(const struct key_secret *s, int64_t now_s);

/* Returns the listed secret with that generation, or NULL. */
const struct key_secret *key_find_secret(const struct client_key *k, int64_t generation);

/* Returns the generation of the newest live secret. If there is none, it returns that of the newest
 * listed secret, or else the last generation. */
int64_t key_current_generation(const struct client_key *k, int64_t now_s);

/* Adds a secret, replacing an expired one if necessary. Returns false if the client already has
 * KEY_MAX_SECRETS live secrets. */
bool key_add_secret(struct client_key *k, int64_t now_s, int64_t expires_s);

/* Removes a secret from the list. Its tokens stay valid until the next client_secret_revoke. */
void key_remove_secret(struct client_key *k, size_t i);

/* Adds a secret that never expires. The newest earlier secret remains valid for at most
 * SECRET_GRACE_S. */
void key_replace_secret(struct client_key *k, int64_t now_s);

/* Call this after revoking all tokens. It increases revoked_before_s, even if it is called twice in
 * one second. Token ids depend on that value, so new tokens get an id that has not been revoked. */
void key_advance_id(struct client_key *k, int64_t now_s);

/* An API key. Unlike an access token, it is long-lived. */
struct long_key {
	const char *id; /* the key's jti */
	enum key_type type;
	int64_t issued_s;
	int64_t expires_s; /* 0 if it never expires */
	struct key_label label;
	/* The ids of the subscriptions that the key covers. If this is NULL, the key may cover any
	 * that existed when it was issued. token/coverage.h describes further items. */
	const struct json *subscriptions;
};

/* A publisher's approval or rejection of the plan that a subscriber last requested. */
struct plan_decision {
	const char *policy; /* the requested plan, or NULL if there is no decision */
	bool is_approved;
	const char *reason; /* the publisher's reason, or NULL */
	int64_t time_s;
};

struct subscription {
	const char *id;
	const char *api;	      /* id of the entry in the catalog */
	const char *policy;	      /* the plan */
	const char *requested_policy; /* another plan that waits for approval, or NULL */
	int64_t policy_changed_s;     /* 0 if the plan has never changed */
	const char *status;	      /* UNBLOCKED, BLOCKED, PROD_ONLY_BLOCKED, ON_HOLD, REJECTED */
	int64_t since_s;	      /* when the subscription was created */
	const char *former_policy;    /* the plan before policy_changed_s, or NULL */
	const char *user;    /* the user who subscribed or made the last request, if known */
	const char *reason;  /* the reason for the pending request, or NULL */
	int64_t requested_s; /* the time of that request, or 0 if it is unknown */
	struct plan_decision decision;
	/* The subscription was made to an import without a running API. It opens no API that the
	 * import joins until portal/identity/review.h has checked it. */
	bool is_provisional;
	/* A namespace publisher has blocked it. Its credentials may also cover other APIs, so they
	 * were not revoked, and the live list refuses them at this document. */
	bool keeps_credentials;
	int64_t rank; /* see subscription_rank_last; 0 if an earlier release has activated it */
};

struct application {
	const char *id;
	const char *owner;	  /* see owner.h */
	const char *former_owner; /* the owner before owner_changed_s, or NULL */
	int64_t owner_changed_s;
	const char *contact; /* an email address, or NULL */
	const char *name;
	int64_t number;	    /* unique in the installation: gateways count limits by it */
	const char *policy; /* the name of its rate limit, such as "Unlimited" */
	const char *description;
	const char *token_type; /* "JWT" or "OAUTH" */
	const struct json *attributes;
	struct client_key keys[KEY_TYPES];
	struct vec long_keys;	   /* struct long_key * */
	struct vec subscriptions;  /* struct subscription * */
	const struct json *object; /* the stored object, or NULL for a new application */
};

/* Decodes a PortalApplication. This cannot fail, because missing fields get their defaults. */
void application_decode(struct arena *a, const struct json *object, struct application *ret);

/* Encodes the application as a PortalApplication in namespace ns. */
struct json *application_json(struct arena *a, const struct application *app, const char *ns);

/* Calls fn for each application of the owner whose JSON contains the text. A NULL owner selects all
 * owners. The application is valid only during the call. */
typedef void application_fn(void *arg, const struct application *app);
void applications_each(const struct indexer *x, const char *owner, const char *text,
	application_fn *fn, void *arg);

/* Returns the owner of a PortalApplication. The indexer groups applications by it. */
const char *application_owner(const struct json *object);

/* Returns a PortalApplication's tags (const char *) in the indexer: the API ids of its
 * subscriptions, an application_subscriber_tag for each that is neither waiting nor declined, and
 * an application_grant_tag for each of its grants. */
struct vec application_tags(struct arena *a, const struct json *object);
char *application_subscriber_tag(struct arena *a, const char *api);
char *application_grant_tag(struct arena *a, const char *api, const char *scope);

struct subscription *application_subscription(const struct application *app, const char *api);

/* Returns the subscription to either id of an entry, or NULL. */
struct subscription *application_subscription_to(
	const struct application *app, const struct entry *e);

/* Works like applications_each, for the applications that subscribe to the entry. */
void applications_each_subscribed(const struct indexer *x, const char *owner, const struct entry *e,
	application_fn *fn, void *arg);

/* Returns whether a subscription to the entry lets keys of that type call it. */
bool subscription_grants(const struct application *app, const struct subscription *s,
	const struct entry *e, enum key_type type);

/* Returns whether the subscription, or a change of its plan, is waiting for approval. */
bool subscription_is_waiting(const struct subscription *s);

/* Ranks a subscription that becomes active behind all others. A full token leaves out the highest
 * ranks, so it keeps the APIs that it has covered so far. */
void subscription_rank_last(const struct application *app, struct subscription *s);

/* Records the time of a request, and forgets the last decision. */
void subscription_request(struct subscription *s, const char *reason, int64_t now_s);

/* Records the decision on the pending request. The caller then changes the status or the plan. */
void subscription_decide(
	struct subscription *s, bool is_approved, const char *reason, int64_t now_s);

/* Returns {policy, approved, reason, time}, or NULL if there is no decision. */
struct json *plan_decision_json(struct arena *a, const struct plan_decision *d);

/* Returns whether the subscription allows calls with keys of that type. */
bool subscription_is_active(const struct subscription *s, enum key_type type);

/* Returns whether a publisher has blocked the subscription, even if only for production. */
bool subscription_has_block(const struct subscription *s);

/* Returns the OAuth client id of an application's key. Its 28 characters encode the application's
 * id and the key type, and are not secret. */
const char *client_id(struct arena *a, const char *application_id, enum key_type type);
/* Decodes a client id. Returns false if the text is NULL or is not a valid id. */
bool client_id_parse(struct arena *a, const char *text, const char **ret_application_id,
	enum key_type *ret_type);

/* Returns "<client id>.<generation>", which identifies a secret on pages and in usage reports. */
const char *secret_id(
	struct arena *a, const char *application_id, enum key_type type, int64_t generation);

#endif
