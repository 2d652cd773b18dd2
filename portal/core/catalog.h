/* The catalog of the APIs that the portal lists, with one entry for each OpenAPI document.
 *
 * Entries come from three kinds of PortalAPI objects:
 * - A "running API" is served by a gateway, and api-svc writes its PortalAPI.
 * - An "import" was uploaded by a publisher, and is stored in the portal's namespace.
 * - A "state record" is stored like an import, but is never listed by itself. It only holds the
 *   lifecycle state and settings that a publisher has chosen for a running API.
 *
 * If exactly one running API has the title and version of an import, the two are joined into one
 * entry. That entry has the import's id, state and description, and the running API's gateway.
 *
 * The catalog is recomputed after any PortalAPI has changed, which invalidates all pointers to
 * entries.
 */
#ifndef PORTAL_CORE_CATALOG_H
#define PORTAL_CORE_CATALOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/vec.h"

/* The following four macros are annotations of PortalAPIs in the portal's namespace. */

/* Marks a state record. The value is "<namespace>/<name>" of its running API. */
#define CATALOG_STATE_OF "apim.wso2.com/state-of"

/* Records which state a publisher has overridden: the API's uid and the state that the API declared
 * at that time, such as "<uid> PUBLISHED". The override ends when either of them changes. */
#define CATALOG_STATE_OVER "apim.wso2.com/state-over"

/* Stores the settings that publishers have overridden, as JSON. For example,
 *   {"approval": {"value": true, "over": false}}
 * means that a publisher replaced false with true. This applies as long as the API's spec.portal,
 * or the import, still declares false. */
#define CATALOG_SETTINGS "apim.wso2.com/settings"

/* Marks an import that has been joined with a running API. A joined entry has the API's visibility,
 * which may be narrower than the import's. So that deleting the API does not reveal the import, a
 * marked import without its API is visible only to publishers. */
#define CATALOG_JOINED "apim.wso2.com/joined"

struct arena;
struct catalog;
struct indexer;
struct json;

enum lifecycle {
	STATE_CREATED,
	STATE_PROTOTYPED,
	STATE_PUBLISHED,
	STATE_BLOCKED,
	STATE_DEPRECATED,
	STATE_RETIRED,
	STATE_COUNT,
};

enum visibility {
	VISIBLE_TO_ALL,
	VISIBLE_SIGNED_IN,
	VISIBLE_TO_ROLES,
};

struct entry {
	const char *id; /* a UUID that is stable as long as the API exists */
	const char *title;
	const char *version;
	const char *context; /* base path at the gateway */
	const char *scheme;  /* "http" if the gateway does not serve it over TLS */
	int64_t port;	     /* of the gateway */
	const char *provider;
	const char *description;
	const char *category; /* may be NULL */
	enum lifecycle state;
	/* The running API's uid and the state that it declares, such as "<uid> PUBLISHED". For an
	 * import without a running API, this is the annotation CATALOG_STATE_OVER, or NULL. */
	const char *declared_state;
	enum visibility visibility;
	struct vec roles;	       /* const char *, used with VISIBLE_TO_ROLES */
	bool approval;		       /* subscriptions need a publisher's approval */
	struct vec policies;	       /* const char *: subscription tiers, never empty */
	const struct json *plans;      /* spec.plans of the PortalAPI, or NULL; see plans.h */
	struct vec tags;	       /* const char * */
	struct vec security;	       /* const char *: jwt, oauth, basic, apiKey */
	const struct json *scopes;     /* [{name, description, roles}] or NULL */
	const struct json *limit;      /* the rate limit that all operations share, or NULL */
	const struct json *operations; /* spec.operations of the PortalAPI, or NULL */
	struct ref api;		       /* the running API; its name is NULL if there is none */
	struct ref document;	       /* the PortalAPI whose spec.document is the OpenAPI text */
	struct ref import;	/* the imported PortalAPI; its name is NULL if there is none */
	bool stores_only_state; /* `import` refers to a state record */
	const char *usage_id;	/* the id in usage reports, which a join does not change */
	const char *digest;	/* of the gateway's image, or NULL if it is unknown */
	const char *auth_header;
	const char *errors; /* the gateway's error format, or NULL for "wso2" */
	bool has_limit_headers;
	const char *mcp_path;
	int64_t deprecated_s;	      /* the time of the deprecation, or 0 if none is known */
	int64_t sunset_s;	      /* 0 if there is no sunset date */
	const char *successor;	      /* the id or usage_id of another entry, or NULL */
	const struct json *overrides; /* CATALOG_SETTINGS, or NULL */
	const struct json *declared;  /* entry_settings before the overrides, if there are any */
};

/* Decodes a single PortalAPI, without joining an import or applying overrides. */
void entry_decode(struct arena *a, const struct json *object, struct entry *e);

/* Returns the settings that publishers can override: {audience: {visibility, roles}, approval,
 * sunset, successor}. The last two may be "". */
struct json *entry_settings(struct arena *a, const struct entry *e);

/* Returns the key that an item of entry.operations has in the document's paths. */
const char *operation_document_path(const struct json *operation);

bool entry_is_deprecated(const struct entry *e); /* also true if it is retired */

const char *visibility_name(enum visibility v); /* such as "signedIn" */
const char *lifecycle_name(enum lifecycle s);	/* such as "PUBLISHED" */
bool lifecycle_parse(const char *text, enum lifecycle *ret);

/* Finds the state that follows an action such as "Deploy as a Prototype" or "Re-Publish". Returns
 * false if the current state does not allow the action. lifecycle_actions lists the allowed
 * ones. */
bool lifecycle_next(enum lifecycle from, const char *action, enum lifecycle *ret);
const char *lifecycle_actions(struct arena *a, enum lifecycle from);

struct catalog *catalog_new(const struct indexer *apis, const char *ns);
void catalog_free(struct catalog *c); /* accepts NULL */

/* Returns all entries (struct entry *), sorted by title and version. */
const struct vec *catalog_entries(struct catalog *c);
/* Returns the entry with that id, or NULL if there is none. */
const struct entry *catalog_by_id(struct catalog *c, const char *id);

/* Returns NULL if the entry names no successor, or one that is not listed. */
const struct entry *catalog_successor(struct catalog *c, const struct entry *e);

/* Returns the id of an entry that has no import. */
char *catalog_id(struct arena *a, struct ref portal_api);

#endif
