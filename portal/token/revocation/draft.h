/* A live list while it is being built, and the writers of its lines.
 * gateway/core/auth/live/format.h describes the lines. */
#ifndef PORTAL_TOKEN_REVOCATION_DRAFT_H
#define PORTAL_TOKEN_REVOCATION_DRAFT_H

#include "lib/base/map.h"
#include "lib/base/str.h"

struct application;
struct entry;
struct marks;
struct txn;

struct draft {
	struct txn *t;
	struct str text;
	struct map joined; /* the entries with a joined import, by the import's id */
};

/* ---- documents.c ---- */

/* Adds the states of APIs and their documents. An absent API remains blocked, because its pods may
 * still be running. */
void draft_add_apis(struct draft *d);

/* Returns the key by which the list refers to a document that has a gateway. */
const char *document_key(struct arena *a, const struct entry *e);

/* Adds lines that block every API. */
void draft_block_all(struct draft *d);

/* ---- applications.c; `a` is for temporary allocations ---- */

/* Adds an application's revoked tokens and keys. */
void draft_add_marks(struct draft *d, struct arena *a, const struct marks *marks);

/* Revokes every token and key of a deleted application. */
void draft_add_deletion(struct draft *d, struct arena *a, const char *application);

/* Adds an application's changed plans, its bindings, and its refusals at single documents. */
void draft_add_plans(struct draft *d, struct arena *a, const struct application *app);

/* Adds the applications of suspended owners, and the orphans (orphans.h). */
void draft_add_suspensions(struct draft *d);

#endif
