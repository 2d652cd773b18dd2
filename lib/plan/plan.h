/* What a service has decided: the output of its reconcile function, carried out by lib/svc/apply.c.
 *
 * Order of execution: apply → delete → publish → status → Kubernetes events → requeue or ack. It
 * stops at the first failure; redelivery repeats the whole, which is safe because every step is
 * idempotent.
 */
#ifndef LIB_PLAN_PLAN_H
#define LIB_PLAN_PLAN_H

#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"
#include "lib/msg/msg.h"
#include "lib/plan/check.h"

struct arena;
struct json;
struct world;

enum plan_apply_flags {
	PLAN_FOREIGN = 1 << 0, /* not a child: we only add fields to somebody else's object (no
				  labels, owner, record) */
	PLAN_UNOWNED = 1 << 1, /* a child by record and label, but without owner reference: it
				  outlives the root */
	PLAN_CREATE = 1 << 2,  /* POST instead of apply, for what is never written again (Jobs); a
				  name that is taken is a conflict */
	PLAN_UNRECORDED = 1 << 3, /* another root's child, put right in passing: written if it
				     differs, not recorded here. With PLAN_UNOWNED */
	PLAN_DISOWNED = 1 << 4,	  /* removes the owner reference to the root that an earlier release
				     applied to somebody else's object. The body has the object's uid
				     and nothing else. With PLAN_FOREIGN */
	PLAN_FORCED = 1 << 5,	  /* takes over fields of other managers. With PLAN_FOREIGN */
	PLAN_OPTIONAL = 1 << 6,	  /* a refusal or a conflict is logged and stops nothing. With
				     PLAN_FOREIGN or PLAN_CREATE */
	PLAN_LATE = 1 << 7,	  /* written only after the objects with PLAN_CREATE exist */
	PLAN_URGENT = 1 << 8,	  /* also written if another object of the plan is refused */
	PLAN_FIRST = 1 << 9, /* written before the other objects, which a conflict then stops */
};

/* In place of metadata.uid, or of the uid of the one owner reference: that of the first object that
 * this plan creates. With PLAN_CREATE or PLAN_LATE. */
#define PLAN_CREATED_UID "(created)"

/* A pure computation that completes an object's body after the body has been written once. */
struct plan_amendment {
	void (*run)(const void *arg, struct json *body);
	const void *arg;
};

struct plan_apply {
	struct json *body;
	unsigned int flags;
	const char *salt;		 /* of the hash in status.children; NULL: none */
	struct plan_amendment amendment; /* `run` is NULL if there is none */
};

struct plan_event {
	const char *type;   /* "Normal" or "Warning" */
	const char *reason; /* CamelCase */
	const char *message;
};

struct plan_message {
	const char *subject;
	struct msg msg;		 /* type, cause and image; ref if it is not about the root */
	const char *ce_type;	 /* of a CloudEvent; NULL: msg is published */
	const struct json *data; /* of a CloudEvent */
	bool if_missing;	 /* the CloudEvent was probably published before */
};

struct plan_delete {
	struct ref ref;
	const char *uid; /* NULL: whatever has the name */
};

/* One condition as decided; the runtime keeps lastTransitionTime and adds observedGeneration. */
struct condition {
	const char *type;
	const char *status; /* "True", "False", "Unknown" */
	const char *reason;
	const char *message;
};

struct plan {
	struct arena *arena;
	const struct world *world;
	struct vec applies;    /* struct plan_apply * */
	struct vec deletes;    /* struct plan_delete * */
	struct vec conditions; /* struct condition * */
	struct json *status;   /* further status fields (object), never NULL */
	struct vec messages;   /* struct plan_message * */
	struct vec events;     /* struct plan_event * */
	struct vec checks;     /* struct check *, one for each type */
	int64_t requeue_ms;    /* see plan_requeue; 0: none */
	int64_t revisit_s;
	const struct check *refusal; /* see plan_new_refused; NULL: none */
	const char *traceparent;     /* of messages; at first that of the world */
	bool keep_status;	     /* do not write status: another service owns it */
	struct vec inherited_labels; /* const char *: see plan_inherit_labels */
};

struct plan *plan_new(struct arena *a, const struct world *w);

/* For a second reconcile of the same world, after a refused write. This plan takes no objects and
 * no messages to services, so the status and the events that follow from it claim no write. Its
 * condition Programmed is the refusal. */
struct plan *plan_new_refused(struct arena *a, const struct world *w, struct check refusal);

/* body: a whole manifest. Labels (managed-by, part-of, owner), the owner reference to the root, the
 * namespace and the generation annotation are added for children. An unchanged child is not
 * written. */
void plan_apply(struct plan *p, struct json *body, unsigned int flags);

/* The same for a Secret with contents of Secret `source`. Readers of the status see its hash, so
 * the hash is salted with the source's uid, which they cannot read. source may be NULL.
 * It is PLAN_URGENT, because it may take access away. */
void plan_apply_secret(struct plan *p, struct json *body, const struct json *source);

/* Works like plan_apply, but writes the object twice: as it is, and again after the amendment. If
 * the amendment kills the process, the next reconcile finds the first version, and can go on
 * without repeating it (ADR 150). */
void plan_apply_and_amend(
	struct plan *p, struct json *body, unsigned int flags, struct plan_amendment amendment);

void plan_delete(struct plan *p, struct ref ref, const char *uid);

/* Makes all children that the plan applies from now on inherit the root's labels with these keys.
 * A pod template needs labels_inherit, because services hash it before they apply it. */
void plan_inherit_labels(struct plan *p, struct vec keys);

/* NULL: the plan does not apply that object. */
const struct plan_apply *plan_apply_find(const struct plan *p, enum kind kind, const char *name);

/* Adds a result, with its condition and its requeue. Of two results of one type, check_worse
 * counts. The root's kind must have a rule for it. */
void plan_check(struct plan *p, struct check c);
const struct check *plan_check_get(const struct plan *p, const char *type); /* NULL: none */

/* For plan_readiness: the conditions that sum up have no check. */
void plan_condition_set(struct plan *p, struct condition c);
const struct condition *plan_condition_get(const struct plan *p, const char *type);

/* A Kubernetes Event on the root. plan_readiness adds those of the conditions. */
void plan_event(struct plan *p, const char *type, const char *reason, const char *message_fmt, ...)
	PRINTF_LIKE(4, 5);

/* The condition as now decided differs in status or reason from the one in the root's status. */
bool plan_changed(const struct plan *p, const char *condition_type);

/* A message about the root for the service that consumes the subject. cause is for its log. */
void plan_publish(struct plan *p, enum subject subject, const char *cause);

/* The same with more members of the message: image, and ref to name another object. */
void plan_publish_msg(struct plan *p, enum subject subject, struct msg m);

/* A CloudEvent `evt.<what>.<ns>.<name>` about the root; takes data (an object). */
void plan_cloud_event(struct plan *p, const char *what, struct json *data);

/* The same for an event that a failed reconcile may have lost: it is published only if the stream
 * lacks it. */
void plan_cloud_event_if_missing(struct plan *p, const char *what, struct json *data);

/* Both ask for another reconcile: status.requeue has its time, and the watcher requests it (ADR
 * 44). The earliest counts. A plan without a status can only requeue, and its message is
 * redelivered. */
void plan_requeue(struct plan *p, int64_t after_ms);
void plan_revisit(struct plan *p, int64_t after_s);

enum {
	PLAN_POLL_S = 5, /* for states that the watcher does not see: pods, quotas, registries */
};

/* The root exists, and this service writes its status. */
bool plan_has_status(const struct plan *p);

/* The status to apply: observedGeneration, conditions with merged lastTransitionTime, further
 * fields, dependencies, children. */
struct json *plan_status_json(
	const struct plan *p, const struct json *dependencies, const struct json *children);

#endif
