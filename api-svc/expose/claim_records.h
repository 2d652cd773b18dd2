/* Records which API holds a base path of a host, and since when (ADR 175).
 *
 * Each record is a ConfigMap in the operator's namespace, where teams cannot write. It contains
 * names and no uids, so it remains true after a restore. */
#ifndef API_SVC_EXPOSE_CLAIM_RECORDS_H
#define API_SVC_EXPOSE_CLAIM_RECORDS_H

#include "lib/api/object.h"
#include "lib/base/vec.h"

struct needs;
struct plan;
struct world;

/* A base path of a host, for one kind of route. */
struct claim {
	enum kind kind;
	const char *host;
	const char *path;
};

struct claim_record {
	struct claim claim;
	const struct json *object; /* NULL if the claim has no record */
	struct ref holder;
	int64_t since_s;
};

/* Returns the name of the label that a route has for this claim. */
const char *claim_label(struct arena *a, struct claim c);

/* Request and return the routes with that label (struct object *), in all namespaces. */
void claim_routes_need(struct claim c, struct needs *n);
struct vec claim_routes(const struct world *w, struct claim c);

/* Requests the record, and then its holder. */
void claim_record_need(const struct world *w, struct claim c, struct needs *n);
bool claim_record_is_read(const struct world *w, struct claim c);
struct claim_record claim_record_get(const struct world *w, struct claim c);

/* Returns whether the holder exists, or may still be waiting for its restore. */
bool claim_record_is_in_force(const struct world *w, const struct claim_record *r);

/* Makes the plan's API the holder. The write fails if another API has written the record meanwhile.
 */
void claim_record_write(struct plan *p, struct claim c, int64_t since_s);
void claim_record_delete(struct plan *p, const struct claim_record *r);

/* Request and return all records of the world's API (struct claim_record *). */
void claim_records_need_own(const struct world *w, struct needs *n);
struct vec claim_records_own(const struct world *w);

/* Returns whether the API's last reconcile read any record, which earlier releases did not. */
bool claim_records_were_read(const struct world *w);

/* Returns whether the change event names a record. It may be a stray (lib/plan/stray.h). */
bool claim_records_have_moved(const struct world *w);

/* Release the claims of a deleted API, except those of a route that it has left as an orphan. */
void claim_records_need_deleted(const struct world *w, struct needs *n);
void claim_records_release_deleted(struct plan *p);

#endif
