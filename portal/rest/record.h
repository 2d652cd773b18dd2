/* A record is the portal's own data about an API: a PortalAPI in the portal's namespace, whose name
 * is the API's id.
 *
 * An API that was imported or created in the portal also has a project (a zip archive with its
 * OpenAPI document and metadata), which is stored in the ConfigMap "portal-project-<id>". A running
 * API has a record only after a publisher has changed its state or imported a project for it. The
 * portal never writes the PortalAPIs of api-svc.
 */
#ifndef PORTAL_REST_RECORD_H
#define PORTAL_REST_RECORD_H

#include "lib/base/attr.h"
#include "portal/core/catalog.h"

struct json;
struct project;
struct txn;

enum {
	RECORD_MAX_BYTES = 1024 * 1024, /* the limit that Kubernetes puts on an object's JSON */
	RECORD_MAX_HISTORY = 50,
};

struct record {
	const char *id;
	const struct entry *entry; /* NULL for a new API */
	struct json *spec;	   /* the PortalAPI's spec, as record_write will store it */
	struct json *history;	   /* the changes of the lifecycle state, newest last */
	struct json *overrides;	   /* see portal/core/override.h */
	const char *join;	   /* CATALOG_JOIN, unless the entry has a gateway */
	bool is_hidden;		   /* CATALOG_JOINED, likewise */
	int64_t deprecated_s;	   /* the time of the deprecation, or 0 */

	const struct json *object;	/* the stored PortalAPI, or NULL */
	const struct json *project_map; /* the stored ConfigMap with the project, or NULL */
	struct json *new_project_map;	/* that ConfigMap after record_set_project, or NULL */
};

/* The functions below return false if the handler must return (see txn.h). */

/* Loads the record of a listed API, or starts one if it has none. */
bool record_open(struct txn *t, const struct entry *e, struct record *ret) MUST_CHECK;

/* Starts the record of a new API. Its id is derived from the title and version, so that two
 * replicas cannot both create it. */
bool record_new(
	struct txn *t, const char *title, const char *version, struct record *ret) MUST_CHECK;

/* Loads the stored project for a global publisher. For other callers, or if no project is stored,
 * it builds a project from the catalog entry. Save the result only for a global publisher, because
 * a built project would overwrite the stored files. */
bool record_project(struct txn *t, struct record *r, struct project *ret) MUST_CHECK;

/* Replaces the project with an edited one, and the spec that is derived from it. The lifecycle
 * state is unchanged, and so is the visibility if the project names none. */
bool record_set_project(struct txn *t, struct record *r, struct project *p) MUST_CHECK;

/* Works like record_set_project for a new import, which offers the API and inherits no visibility.
 */
bool record_import_project(struct txn *t, struct record *r, struct project *p) MUST_CHECK;

/* Does the same with the stored project of another record, which must have one. */
void record_copy_project(struct txn *t, struct record *r, const struct record *from);

/* Writes the audience that is in force for the record's entry into a project. */
void record_copy_audience(struct arena *a, const struct record *r, struct project *p);

/* Decodes the record's spec by itself, without a running API and without overrides. */
struct entry record_as_entry(struct txn *t, const struct record *r);

/* Derives spec.document from the stored project again, if there is one. */
void record_publish_document(struct txn *t, struct record *r);

/* Puts a publisher's value of one of the entry_settings in force. */
void record_override(struct txn *t, struct record *r, const char *name, const struct json *value);

void record_set_state(struct txn *t, struct record *r, enum lifecycle state);

/* Restricts the record's API by an import's audience and approval, which `settings` contains. */
void record_restrict(struct txn *t, struct record *r, const struct json *settings);

/* Restricts the record's API by an import's state, and returns the resulting one. The caller puts
 * that into the spec. */
enum lifecycle record_restrict_state(struct txn *t, struct record *r, enum lifecycle state);

/* Returns the audience that applies once the record is written. */
const struct json *record_audience(struct txn *t, const struct record *r);

/* Queues the writes of the PortalAPI and, if it has changed, of the project. */
void record_write(struct txn *t, const struct record *r);
void record_delete(struct txn *t, const struct record *r);

/* Writes a joined import's state and settings to a state record, so that the API keeps them without
 * the import. If the import has the id of the API's document, the state record replaces it. */
bool record_leave_state(struct txn *t, const struct record *import) MUST_CHECK;

/* Reads the published OpenAPI document. *ret is NULL if there is none. */
bool record_document(struct txn *t, const struct entry *e, const struct json **ret) MUST_CHECK;

/* Reads a mutable copy of that document into another arena. */
bool record_document_copy(
	struct txn *t, struct arena *a, const struct entry *e, struct json **ret) MUST_CHECK;

#endif
