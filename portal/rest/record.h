/* What the portal itself stores of an API: a PortalAPI in its own namespace, named by the API's id.
 *
 * One that was imported or made here also has its project, in ConfigMap "portal-project-<id>". One
 * that a gateway serves has a record only after somebody changed its state or imported a project
 * for it; api-svc's own PortalAPI is never written.
 */
#ifndef PORTAL_REST_RECORD_H
#define PORTAL_REST_RECORD_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/core/catalog.h"

struct json;
struct project;
struct txn;

enum {
	RECORD_MAX_BYTES = 1024 * 1024, /* of an object, as JSON: Kubernetes stores no more */
	RECORD_MAX_HISTORY = 50,
};

struct record {
	const char *id;
	const struct entry *entry; /* NULL: a new API */
	struct json *spec;
	struct json *history;  /* of states, the newest last */
	const char *overrides; /* CATALOG_SETTINGS; NULL: none */
	int64_t deprecated_s;

	/* as it is stored; NULL: not yet */
	const struct json *object;
	const struct json *store;

	struct json *changed_store;
};

/* All that return bool return false if the handler has to return: the response is set, or an object
 * has to be read first. */

/* Of an API that is listed. */
bool record_open(struct txn *t, const struct entry *e, struct record *ret) MUST_CHECK;

/* Of a new one. Its id follows from title and version, so that two replicas cannot make it twice.
 */
bool record_new(
	struct txn *t, const char *title, const char *version, struct record *ret) MUST_CHECK;

/* The imported project, or one made of what is listed. */
bool record_project(struct txn *t, struct record *r, struct project *ret) MUST_CHECK;

/* Title, tiers and all that a project says; the state stays. */
bool record_set_project(struct txn *t, struct record *r, struct project *p) MUST_CHECK;

void record_set_state(struct txn *t, struct record *r, enum lifecycle state);

/* Notes the writes; nothing is written before the handler has returned. */
void record_write(struct txn *t, const struct record *r);
void record_delete(struct txn *t, const struct record *r);

/* A txn_fn to be run now and then: deletes states of running APIs that are gone. */
void record_chore(struct txn *t);

/* The OpenAPI document as it is listed; *ret NULL: there is none. */
bool record_document(struct txn *t, const struct entry *e, const struct json **ret) MUST_CHECK;

/* The same in another arena, to be changed. */
bool record_document_copy(
	struct txn *t, struct arena *a, const struct entry *e, struct json **ret) MUST_CHECK;

#endif
