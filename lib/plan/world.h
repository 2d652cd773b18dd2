/* What was read about one object: the input of a service's decision.
 *
 * The runtime reads; `needs` says what; `reconcile` looks. A reference that was asked for is in the
 * world, existing or not; one that was not asked for is not there at all. Everything lives in
 * world->arena.
 */
#ifndef LIB_PLAN_WORLD_H
#define LIB_PLAN_WORLD_H

#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

/* What a service keeps from one round of needs to the next, and for reconcile. */
struct context {
	struct arena *arena; /* lasts as long as the reconcile */
	void *data;
};

struct world {
	struct arena *arena;	 /* for needs: released after each round */
	struct context *context; /* NULL: nothing is kept */
	struct memo *memo;	 /* see memo.h; may be NULL */
	struct ref root_ref;	 /* the object that a message told us to look at */
	const struct json *root; /* NULL: it does not exist (any more) */
	struct vec objects;	 /* struct object *: everything else that was asked for by name */
	struct vec lists;	 /* struct world_list * */
	struct vec needed;	 /* struct need *: what needs asked for in the last round */
	struct vec moved; /* struct ref *: inputs and children that differ from what status recorded
			     (from the message) */
	const struct json
		*observed; /* what the service's observe function found out; NULL if it has none */
	const struct json *env;	 /* the environment variables that the service's table names */
	const char *system_ns;	 /* namespace of the operator's configuration */
	const char *traceparent; /* W3C trace context of the work in hand */
	uint64_t system_mark;	 /* of the message */
	int64_t now_s;
	int64_t published_s;  /* when the message was published; 0: unknown */
	unsigned int attempt; /* deliveries of this message so far, from 1 */
	bool is_key_check;    /* the first delivery of a message that asks only for that */
};

/* All objects of a kind in a namespace (and with a label selector) at one moment. */
struct world_list {
	enum kind kind;
	const char *ns;	      /* NULL: all */
	const char *selector; /* NULL: all */
	const char *fields;   /* NULL: all */
	bool recent;	      /* as of a moment ago, from the server's memory */
	struct vec items;     /* struct object * */
	size_t limit;	      /* these two as in struct kube_query */
	const char *containing;
	bool is_optional; /* a missing right does not fail the reconcile, but sets is_denied */
	bool is_denied;
};

/* NULL only if it was not asked for; ->json is NULL if it does not exist. */
const struct object *world_find(
	const struct world *w, enum kind kind, const char *ns, const char *name);

/* The object's text; NULL if missing or not asked for. */
const struct json *world_get(
	const struct world *w, enum kind kind, const char *ns, const char *name);

/* NULL if it was not asked for. */
const struct world_list *world_list(
	const struct world *w, enum kind kind, const char *ns, const char *selector);

/* The message names this input or child as different from what the status records. */
bool world_has_moved(const struct world *w, struct ref ref);

/* ---- asking ---- */

enum ref_role {
	REF_INPUT, /* recorded in status.dependencies: its change causes a ResourceChanged */
	REF_CHILD, /* something of ours that is to be looked at (its status); not a dependency */
	REF_KEPT,  /* a child that is read again only if the message names it */
};

struct need {
	struct ref ref;
	enum ref_role role;
	bool is_optional; /* without the right to read it, the object counts as missing */
	bool is_fresh;	  /* never taken from the cache */
};

struct needs {
	struct arena *arena;
	struct vec refs;  /* struct need * */
	struct vec lists; /* struct world_list *, items empty */
};

/* An input named ALL_NAMES is a collection: its JSON is a list with `items`, missing if there is
 * none. Its resourceVersion stands for names and versions of all of them, and is no number that
 * grows. So is an input of kind EndpointSlice, with the slices of one Service. */

/* One object's part in that version; the whole is all of them by exclusive or, 0: none. */
uint64_t collection_part(const char *name, uint64_t version);

/* The list as an input. NULL: items is empty. */
struct json *collection_json(struct arena *a, const struct vec *items);

/* Ask for an object. Empty names and repeats are ignored. Strings are borrowed. */
void need_input(struct needs *n, enum kind kind, const char *ns, const char *name);
void need_optional_input(struct needs *n, struct ref ref);
void need_fresh_input(struct needs *n, struct ref ref);
void need_child(struct needs *n, enum kind kind, const char *ns, const char *name);

/* A child that is compared by resourceVersion, or one that mark.h covers. It may be a moment old,
 * so a write has to name the resourceVersion that was read. */
void need_kept_child(struct needs *n, enum kind kind, const char *ns, const char *name);
void need_list(struct needs *n, enum kind kind, const char *ns, const char *selector);

/* The same as of a moment ago, which costs the server far less: for what is looked over, not for
 * what is relied on. fields: a field selector or NULL. */
void need_recent_list(
	struct needs *n, enum kind kind, const char *ns, const char *selector, const char *fields);

/* Any list. A world has one list for each kind, namespace and selector. */
void need_query(struct needs *n, const struct world_list *wanted);

/* ---- what status remembers of the last pass ---- */

/* The version in root.status.dependencies; "": it was missing; NULL: it was not read. */
const char *world_dependency(const struct world *w, struct ref ref);

/* One entry of root.status.children: an object that we applied. */
struct child {
	enum kind kind;
	const char *name;    /* same namespace as the root */
	const char *version; /* child_version() of what the server answered */
	const char *state;   /* child_state() as last looked at */
	const char *applied; /* hash of what we sent */
};

/* False if the last pass did not record such a child. */
bool world_child(const struct world *w, enum kind kind, const char *name, struct child *ret);

/* The condition of that type in the object's status; NULL: it has none. */
const struct json *status_condition(const struct json *object, const char *type);

/* An edit of labels raises no generation. If an object passes labels on, its status has
 * the labels_version() that was reconciled. A status of an earlier release has none. */
#define STATUS_OBSERVED_LABELS "observedLabels"

const char *labels_version(struct arena *a, const struct json *object);

/* Of an API whose running gateway fetches keys. The watcher groups the checks of keys by it. */
#define STATUS_ISSUERS_HASH "issuersHash"

/* ---- how a child is judged, by watcher (live) and services (recorded) alike ---- */

/* What a person could have changed: a hash over spec (without a Deployment's replicas), or, for
 * ConfigMaps, Secrets and PortalAPIs, resourceVersion. NULL object: "". */
const char *child_version(struct arena *a, enum kind kind, const struct json *object);

/* Readiness in a word, changing a handful of times in a life: Job "", "Complete", "Failed";
 * Deployment "Progressing", "Available", "ScaledToZero", "Stuck" (progress deadline exceeded);
 * Service and Ingress their external addresses joined by a comma; Route "", "Admitted", "Rejected";
 * KnativeService "", "Ready", "Failed"; HTTPRoute and BackendTLSPolicy route_status_state();
 * HorizontalPodAutoscaler "", "NoMetrics"; others "".
 */
const char *child_state(struct arena *a, enum kind kind, const struct json *object);

#endif
