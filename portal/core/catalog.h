/* The APIs that the portal lists: one entry for each document that a gateway serves or that was
 * imported.
 *
 * api-svc writes a PortalAPI beside each API; an import writes one into the portal's namespace. An
 * import joins the running API of the same title and version if there is exactly one: the entry
 * then has the import's id, state and description, and the gateway of the API. Computed anew when
 * an object has changed; entries are valid until then.
 */
#ifndef PORTAL_CORE_CATALOG_H
#define PORTAL_CORE_CATALOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/vec.h"

/* Annotation of a PortalAPI of the portal that only has the state of a running API,
 * "<namespace>/<name>": without that API it is not listed. */
#define CATALOG_STATE_OF "apim.wso2.com/state-of"

/* Annotation of a PortalAPI of the portal: own_state of the running API when its state changed in
 * the portal. That change holds until the API has another own_state. */
#define CATALOG_STATE_OVER "apim.wso2.com/state-over"

/* Annotation of a PortalAPI of the portal, JSON: what publishers have set, as {"<setting>":
 * {"value": …, "over": …}}. A value holds while that of spec.portal, or of the import, equals
 * "over". */
#define CATALOG_SETTINGS "apim.wso2.com/settings"

/* Annotation of an import that has joined a running API, whose visibility it then has. Without
 * that API only publishers see it: its own visibility may be wider. */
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
	const char *id; /* UUID, the same as long as the API exists */
	const char *title;
	const char *version;
	const char *context; /* base path at the gateway */
	const char *scheme;  /* "http" if the gateway does not serve it over TLS */
	int64_t port;	     /* of the gateway */
	const char *provider;
	const char *description;
	const char *category; /* NULL: none */
	enum lifecycle state;
	const char *own_state; /* "<uid> <state>" of the API that runs; of an import alone:
				  CATALOG_STATE_OVER, or NULL */
	enum visibility visibility;
	struct vec roles;	       /* const char *, of VISIBLE_TO_ROLES */
	bool approval;		       /* a subscription waits for the publisher */
	struct vec policies;	       /* const char *: subscription tiers, never empty */
	const struct json *plans;      /* as kind PortalAPI has them, or NULL; see plans.h */
	struct vec tags;	       /* const char * */
	struct vec security;	       /* const char *: jwt, oauth, basic, apiKey */
	const struct json *scopes;     /* [{name, description, roles}] or NULL */
	const struct json *limit;      /* of all operations together, or NULL */
	const struct json *operations; /* as kind PortalAPI has them, or NULL */
	struct ref api;		       /* whose gateway serves it; name NULL: none yet */
	struct ref document;	       /* the PortalAPI whose spec.document is the OpenAPI text */
	struct ref import;	       /* the imported PortalAPI; name NULL: none */
	bool is_state;		       /* the import is one of CATALOG_STATE_OF */
	const char *usage_id;	       /* as id, but an import does not change it */
	const char *digest;	       /* of the gateway's image; NULL: not known */
	const char *auth_header;
	const char *errors; /* the gateway's format; NULL: wso2 */
	bool has_limit_headers;
	const char *mcp_path;
	int64_t deprecated_s;	      /* 0: it is not, or the time is not known */
	int64_t sunset_s;	      /* 0: none */
	const char *successor;	      /* id or usage_id of an entry; NULL: none */
	const struct json *overrides; /* CATALOG_SETTINGS, or NULL */
	const struct json *declared;  /* entry_settings without them; NULL: the same */
};

/* An entry as the PortalAPI alone has it. */
void entry_decode(struct arena *a, const struct json *object, struct entry *e);

/* {audience: {visibility, roles}, approval, sunset, successor}; the last two may be "". */
struct json *entry_settings(struct arena *a, const struct entry *e);

/* The key that an item of entry.operations has in the document's paths. */
const char *operation_document_path(const struct json *operation);

bool entry_is_deprecated(const struct entry *e); /* or retired */

const char *visibility_name(enum visibility v); /* "signedIn" */
const char *lifecycle_name(enum lifecycle s);	/* "PUBLISHED" */
bool lifecycle_parse(const char *text, enum lifecycle *ret);

/* The state after an action as clients name it: "Deploy as a Prototype", "Re-Publish". False: not
 * allowed in this state; lifecycle_actions lists those that are. */
bool lifecycle_next(enum lifecycle from, const char *action, enum lifecycle *ret);
const char *lifecycle_actions(struct arena *a, enum lifecycle from);

struct catalog *catalog_new(const struct indexer *apis, const char *ns);
void catalog_free(struct catalog *c); /* accepts NULL */

/* All entries, struct entry *, by title and version. */
const struct vec *catalog_entries(struct catalog *c);
const struct entry *catalog_by_id(struct catalog *c, const char *id); /* NULL: none */

/* Returns NULL if the entry names no successor, or one that is not listed. */
const struct entry *catalog_successor(struct catalog *c, const struct entry *e);

/* The id of an entry that has no import. */
char *catalog_id(struct arena *a, struct ref portal_api);

#endif
