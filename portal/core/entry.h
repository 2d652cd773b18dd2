/* An entry of the catalog (catalog.h), with its lifecycle state and settings. */
#ifndef PORTAL_CORE_ENTRY_H
#define PORTAL_CORE_ENTRY_H

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/vec.h"

struct arena;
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

/* From the widest audience to the narrowest. */
enum visibility {
	VISIBLE_TO_ALL,
	VISIBLE_SIGNED_IN,
	VISIBLE_TO_ROLES,
};

/* How an import relates to the running APIs. */
enum join {
	JOIN_NONE,	/* the entry has no import */
	JOIN_WAITING,	/* the import will join the first API that has its title and version */
	JOIN_UNDECIDED, /* the import joins only the API that a publisher chooses */
	JOIN_DONE,
};

struct entry {
	const char *id; /* a UUID */
	/* An import and a running document can each have an id before they join, and both remain
	 * valid. This is the one that is not listed, or NULL. */
	const char *other_id;
	const char *title;
	const char *version;
	const char *context; /* base path at the gateway */
	const char *scheme;  /* "http" if the gateway does not serve it over TLS */
	int64_t port;	     /* of the gateway */
	const char *provider;
	const char *description;
	const char *category; /* may be NULL */
	enum lifecycle state;
	/* A retired entry is also created or blocked, so not even a direct link shows it. */
	bool is_page_hidden;
	enum visibility visibility;
	bool lacks_visibility; /* its project names none, so it is VISIBLE_SIGNED_IN */
	struct vec roles;      /* const char *, used with VISIBLE_TO_ROLES */
	bool approval;	       /* subscriptions need a publisher's approval */
	bool is_unoffered; /* spec.unoffered: this PortalAPI does not offer the API to anybody */
	bool has_default_approval; /* only is_unoffered requires approval, and not of publishers */
	struct vec policies;	   /* const char *: subscription tiers, never empty */
	const struct json *plans;  /* spec.plans of the PortalAPI, or NULL; see plans.h */
	struct vec tags;	   /* const char * */
	struct vec security;	   /* const char *: jwt, oauth, basic, apiKey */
	const struct json *scopes; /* [{name, description, roles}] or NULL */
	const struct json *limit;  /* the rate limit that all operations share, or NULL */
	const struct json *operations;	 /* spec.operations of the PortalAPI, or NULL */
	struct ref api;			 /* the running API; its name is NULL if there is none */
	const char *api_uid;		 /* of the running API, or NULL */
	struct ref document;		 /* the PortalAPI whose spec.document is the OpenAPI text */
	const struct json *document_set; /* spec.documentSet of the PortalAPI, or NULL */
	const char *usage_id; /* the document's id (identity.h), which a join does not change */

	/* "<namespace>/<API>", even while that API is absent. It is NULL for an import that has not
	 * joined an API. */
	const char *gateway;
	bool is_removed;		 /* the API no longer has this document */
	struct vec names;		 /* document_identity.names */
	struct vec accepted_names;	 /* identity_accepted_names */
	const char *former_context;	 /* the base path before the last move, or NULL */
	const struct json *former_terms; /* document_identity.former_terms */
	enum join join;
	bool is_join_stored;	    /* CATALOG_JOIN agrees with `join` */
	const struct entry *record; /* the import or state record by itself, or NULL */

	const char *digest; /* of the gateway's image, or NULL if it is unknown */
	const char *auth_header;
	const char *errors; /* the gateway's error format, or NULL for "wso2" */
	bool has_limit_headers;
	bool has_shared_certificate;
	const char *mcp_path;
	int64_t deprecated_s;  /* the time of the deprecation, or 0 if none is known */
	int64_t sunset_s;      /* 0 if there is no sunset date */
	const char *successor; /* an id of another entry, or NULL */

	const struct json *annotations; /* of the PortalAPI */
	const struct json *declared;	/* entry_declaration, before the overrides were applied */
	const struct json *edited;	/* spec.edited of the API's PortalAPIs, or NULL */
	const struct json *overrides;	/* see override.h; NULL without a record */
	/* `declared` is only a substitute, because the portal does not know the API's manifest. */
	bool is_declared_unknown;
	bool has_released_overrides; /* the record still has the form of an earlier release */
};

/* Decodes a single PortalAPI, without joining an import or applying overrides. */
void entry_decode(struct arena *a, const struct json *object, struct entry *e);

/* Returns the settings that publishers can override: {audience: {visibility, roles}, approval,
 * sunset, successor}. The last two may be "". */
struct json *entry_settings(struct arena *a, const struct entry *e);

/* Returns the entry_settings with which an import restricts its API. Its audience counts only if
 * the project or a publisher has chosen it. */
struct json *entry_restrictions(struct arena *a, const struct entry *import);

/* Returns entry_settings with the further member "state". */
struct json *entry_declaration(struct arena *a, const struct entry *e);

/* Restricts an entry to an empty list of groups, so that only publishers see it. */
void entry_hide(struct entry *e);

bool entry_has_id(const struct entry *e, const char *id);

/* Returns whether the entry belongs to a document that is not running at present. */
bool entry_is_absent(const struct entry *e);

/* Returns whether both entries have the same title and version. */
bool entries_are_namesakes(const struct entry *x, const struct entry *y);

/* Returns whether an item of entry.operations is a method of a route, which no document has. */
bool operation_is_route(const struct json *operation);

/* Returns the key that an item of entry.operations has in the document's paths. */
const char *operation_document_path(const struct json *operation);

bool entry_is_deprecated(const struct entry *e); /* also true if it is retired */

enum visibility visibility_of(const struct json *spec); /* reads the member "visibility" */
const char *visibility_name(enum visibility v);		/* such as "signedIn" */
const char *lifecycle_name(enum lifecycle s);		/* such as "PUBLISHED" */
bool lifecycle_blocks_calls(enum lifecycle s);
bool lifecycle_parse(const char *text, enum lifecycle *ret);

/* Finds the state that follows an action such as "Deploy as a Prototype" or "Re-Publish". Returns
 * false if the current state does not allow the action. lifecycle_actions lists the allowed
 * ones. */
bool lifecycle_next(enum lifecycle from, const char *action, enum lifecycle *ret);
const char *lifecycle_actions(struct arena *a, enum lifecycle from);

/* Derives an id from the namespace and name of a PortalAPI. */
char *catalog_id(struct arena *a, struct ref portal_api);

/* Splits "<namespace>/<API>" into a reference to an object of that kind. */
struct ref gateway_ref(struct arena *a, enum kind kind, const char *gateway);

#endif
