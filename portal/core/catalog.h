/* The catalog of the APIs that the portal lists, with one entry for each OpenAPI document.
 *
 * Entries come from three kinds of PortalAPI objects:
 * - A "running API" is served by a gateway, and api-svc writes its PortalAPI.
 * - An "import" was uploaded by a publisher, and is stored in the portal's namespace.
 * - A "state record" is stored like an import, but is never listed by itself. It only holds the
 *   lifecycle state and settings that a publisher has chosen for a running API.
 *
 * An import and the running document that it has joined are one entry, with the import's overrides
 * and description and the running API's gateway. The join is stored (portal/identity/join.h), and
 * so is the id of each document (identity.h).
 *
 * The catalog is recomputed after any PortalAPI or identity has changed, which invalidates all
 * pointers to entries.
 */
#ifndef PORTAL_CORE_CATALOG_H
#define PORTAL_CORE_CATALOG_H

#include <stdint.h>

#include "portal/core/entry.h"

/* The following three macros are annotations of PortalAPIs in the portal's namespace. */

/* Marks a state record. The value is "<namespace>/<name>" of its running API. */
#define CATALOG_STATE_OF "apim.wso2.com/state-of"

/* Marks an import that has been joined with a running API. A joined entry has the API's visibility,
 * which may be narrower than the import's. So that deleting the API does not reveal the import, a
 * marked import without its API is visible only to publishers. */
#define CATALOG_JOINED "apim.wso2.com/joined"

/* Stores an import's join, as one of
 *   {"state": "waiting"}
 *   {"state": "undecided"}
 *   {"state": "joined", "api": "<namespace>/<name>", "document": "<id>", "listedAs": "<id>"}
 * The imports of releases up to 0.4.0 lack it until portal/identity/task.h has migrated them. */
#define CATALOG_JOIN "apim.wso2.com/join"

struct catalog;
struct indexer;

/* `config_maps` must be grouped by identity_group. */
struct catalog *catalog_new(
	const struct indexer *apis, const struct indexer *config_maps, const char *ns);
void catalog_free(struct catalog *c); /* accepts NULL */

/* Returns all entries (struct entry *), sorted by title and version. */
const struct vec *catalog_entries(struct catalog *c);
/* Returns the entry with that id, or NULL if there is none. */
const struct entry *catalog_by_id(struct catalog *c, const char *id);

/* Works like catalog_by_id, but also finds the absent documents that are not listed. */
const struct entry *catalog_remembered(struct catalog *c, const char *id);

/* Returns "namespace/name" of the API that serves or last served this ID, or NULL. */
const char *catalog_gateway(struct catalog *c, const char *id);

/* Returns NULL if the entry names no successor, or one that is not listed. */
const struct entry *catalog_successor(struct catalog *c, const struct entry *e);

/* Returns an entry for each document of an API, including absent ones that are not listed. */
const struct vec *catalog_documents(struct catalog *c);

/* Returns the running documents (struct entry *) that have the import's title and version. */
struct vec catalog_namesakes(struct catalog *c, struct arena *a, const struct entry *import);

/* Returns a struct api_identity for each API that is running or remembered. */
const struct vec *catalog_identities(struct catalog *c);

/* Returns a number that differs after each change of the catalog. */
uint64_t catalog_revision(struct catalog *c);

/* Returns the value of CATALOG_JOIN for an entry, or NULL if it has no import. */
const char *catalog_join_text(struct arena *a, const struct entry *e);

#endif
