/* A stray is an object that was written for a root, and that the root's status does not record.
 * It remains if a reconcile ends between the two writes and the next plan no longer wants it, or if
 * a restore drops the status.
 *
 * Each object that a status must record has an annotation that names the root. The watcher reports
 * strays by it (watcher/strays.h), and the service then keeps or deletes them (ADR 4). */
#ifndef LIB_PLAN_STRAY_H
#define LIB_PLAN_STRAY_H

#include "lib/api/object.h"

/* The hash of what was last applied to a child with a spec. It is part of child_version, so that
 * the watcher notices an unrecorded write even if that has changed only labels or annotations. */
#define ANNOTATION_APPLIED "apim.wso2.com/applied"

struct world;

/* Annotates a manifest as one that the root's status must record. The annotation also has the
 * manifest's own kind and name, so that a copy by a user or a controller is not taken for a stray.
 */
void stray_annotate(struct arena *a, struct json *body, struct ref root);

/* Returns the root whose status must record the object, or a reference of KIND_NONE. Only an object
 * in the operator's namespace can name a root of another namespace. `kind` is the object's, which a
 * watch of metadata omits. */
struct ref stray_root(
	struct arena *a, enum kind kind, const struct json *object, const char *system_ns);

/* Calls child_record for a stray that the root controls, or that is its orphan. Any other object is
 * ignored. */
void stray_record(struct world *w, const struct json *object);

#endif
