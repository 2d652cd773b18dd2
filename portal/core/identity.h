/* The stored identities of an API's documents (ADR 137).
 *
 * Subscriptions, restrictions and usage belong to a document's id. api-svc names PortalAPIs by
 * position and they are deleted with their API, so the portal stores the ids in one ConfigMap for
 * each API. A recreated API therefore keeps them.
 *
 * A running document gets the id of the stored document that, in this order,
 * 1. has its base path, and also its title if the API was deleted since;
 * 2. was removed earlier, and had its base path and title;
 * 3. has its title and version, or else its title, if no other document had or has that;
 * 4. was the API's only document, if the API still has only one and was not deleted since.
 * Any other document gets a new id.
 */
#ifndef PORTAL_CORE_IDENTITY_H
#define PORTAL_CORE_IDENTITY_H

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/vec.h"

/* The prefix of the ConfigMaps' names, and their group in the portal's cache. */
#define IDENTITY_PREFIX "portal-identity-"

struct arena;
struct entry;
struct json;
struct map;

/* A title and version under which credentials were issued before a release. */
struct former_name {
	const char *name; /* a hash, as in document_identity.names */
	int64_t until_s;  /* the time of that release, or 0 until it is stored */
};

struct document_identity {
	const char *id;
	const char *context;
	const char *title;
	const char *version;
	bool is_removed; /* the API was last seen without this document */
	/* The live_document_name (const char *) of each title and version that the document has
	 * had, oldest first. Tokens and API keys identify a document by these names. */
	struct vec names;
	/* The earlier names (struct former_name *) that still open the document, oldest first. Up
	 * to 0.5.0, a new name ended all credentials, so the names of that time are not among them.
	 */
	struct vec former_names;
	const char *former_context; /* pods serve it until a rollout ends; may be NULL */
	/* {approval, plans}: whether the API required approval when it was deleted, and its plans
	 * that did. It is NULL unless the subscribers await a review (identity/returning.h). */
	const struct json *former_terms;

	/* identity_match sets these members. */
	struct entry *running; /* NULL while no PortalAPI describes the document */
	bool has_lost_name;    /* another document of the API now has one of its names */
};

struct api_identity {
	const char *gateway;  /* "<namespace>/<API>" */
	struct vec documents; /* struct document_identity * */
	const char *uid;      /* of the API object, or NULL if it is unknown */
	int64_t absent_s;     /* when the API was found to be absent, or 0 */
	const char *stored;   /* the documents as the ConfigMap has them; NULL without one */
	bool is_unreadable;   /* the ConfigMap is damaged, so no document gets an id */
	struct vec running;   /* struct entry *, one for each of the API's PortalAPIs */
	bool has_changed;     /* identity_match found something that must be stored */

	/* The API's last entry_declaration, or NULL. It applies to the absent documents. */
	const struct json *declared;
	/* The names of the API's plans that require approval, or NULL if they are unknown. */
	const struct json *approval_plans;
	const struct json *edited; /* entry.edited while the API runs; it is not stored */
};

const char *identity_config_map(struct arena *a, const char *gateway);

/* Returns the present and former names (const char *) that open a document. */
struct vec identity_accepted_names(struct arena *a, const struct document_identity *d);

/* Returns IDENTITY_PREFIX if the ConfigMap stores identities, and otherwise NULL. */
const char *identity_group(const struct json *config_map);

void identity_decode(struct arena *a, const struct json *config_map, struct api_identity *ret);

/* Returns the data of the ConfigMap. */
struct json *identity_encode(struct arena *a, const struct api_identity *api);

/* Matches api->running with api->documents, and updates the latter. No new document gets an id that
 * is a key of `taken_ids`. */
void identity_match(struct arena *a, struct api_identity *api, const struct map *taken_ids);

#endif
