/* The watcher's index of the cluster. It finds the objects that need a ResourceChanged.
 *
 * Fed with the events of its watches, it keeps of every object a version (and of our own
 * kinds what their status records: inputs read, children written), and compares. An object gets a
 * change event when
 *   - its generation is not the observed one, it is being deleted, or it is gone;
 *   - it passes labels on, and they are not the observed ones;
 *   - an input has a newer version than the recorded one, exists although it was recorded as
 * missing, or the reverse;
 *   - a child is not as it was recorded (spec or readiness);
 *   - an object was written for it that its status does not record (strays.h);
 *   - its gateway has had fewer pods than the Deployment wants for some seconds;
 *   - ConfigMap `portal` of the operator's namespace changed: one API at a time;
 *   - it was reconciled with other images of the operator than the present ones (upgrade.h);
 *   - status.requeue is due;
 *   - it is an API, and a check of its issuers' keys is due (key_check.h);
 *   - a complete comparison begins (index_compare_all) and it is not Ready, or Reconciling.
 * and a Job's owner when the Job, or already its pod, ends. Each cause is told once; what was not
 * yet said to be told (index_told) is told again. Only an object that changed, or that records an
 * object which changed, is looked at.
 *
 * A record and what it is about come by different streams: a service writes a child, then the
 * status, and either may arrive first. An older input is therefore never news, and a child that
 * differs is believed when a moment has passed (at once if only its readiness differs, in an event
 * younger than the record).
 *
 * While an object is not Ready, its service is told by others what they note on its ConfigMaps:
 * that is believed later still.
 *
 * A gateway's Service has its address long before its pods are there: that is told together with
 * their becoming ready, unless they take too long.
 *
 * Process lifetime, one thread, no I/O. Nothing is compared before the first complete list of every
 * kind.
 */
#ifndef WATCHER_INDEX_H
#define WATCHER_INDEX_H

#include <stddef.h>
#include <stdint.h>

#include "lib/api/kind.h"
#include "lib/base/attr.h"
#include "lib/msg/msg.h"
#include "watcher/delays.h"

struct arena;
struct clock_ops;
struct index;
struct json;

/* clock and system_ns are borrowed. kinds: bit set (KIND_BIT) of what will be watched. system_ns:
 * whose ConfigMaps and Secrets msg.system_mark speaks of. */
struct index *index_new(const struct clock_ops *clock, uint64_t kinds, const char *system_ns);
void index_free(struct index *ix); /* accepts NULL */

/* The images with which api-svc builds gateways; borrowed, NULL: not compared. */
void index_expect_images(struct index *ix, const char *const *images, size_t n);

/* ---- events of the watch of one kind; version is the stream's ---- */

void index_upsert(struct index *ix, enum kind kind, const struct json *object, const char *version);
void index_delete(struct index *ix, enum kind kind, const struct json *object, const char *version);
void index_list_begins(struct index *ix, enum kind kind);
void index_list_ended(struct index *ix, enum kind kind, const char *version);

/* For a kind with a watch for each namespace. index_list_ended, without index_list_begins, says
 * that all of them have listed. */
void index_namespace_list_begins(struct index *ix, enum kind kind, const char *ns);
void index_namespace_list_ended(
	struct index *ix, enum kind kind, const char *ns, const char *version);

/* Some status records an object of this kind and namespace. */
bool index_has_dependents(const struct index *ix, enum kind kind, const char *ns);

bool index_is_complete(const struct index *ix); /* every kind was listed once */

/* ---- telling ---- */

/* Leading: causes are collected to be told. Not leading: only deletions are remembered for a while.
 * Beginning to lead compares everything. */
void index_lead(struct index *ix, bool leading);

/* Forgets what was told: everything that is not settled and Ready is due again, and so is each
 * namespace's document of policies, which an object that is gone may have left behind. */
void index_compare_all(struct index *ix);

/* Reconciles every API and SharedGateway, for a change that their dependencies do not show. */
void index_force_gateways(struct index *ix);

/* Lets time pass: looks again at those whose patience ended. Returns ms until it has something to
 * do again, at most `most`. */
int index_tick(struct index *ix, int most);

struct index_message {
	char *subject;
	struct msg msg;
	char *id;	  /* for deduplication: repeats only if nothing at all changed */
	void *about;	  /* internal */
	int64_t since_us; /* monotonic: when the event came that caused it */
};

/* The next thing to say, into the arena; false if there is nothing. The same again until
 * index_told. */
bool index_next(struct index *ix, struct arena *a, struct index_message *ret) MUST_CHECK;

/* The bus has stored it. No event may come between index_next and this. */
void index_told(struct index *ix, const struct index_message *m);

/* ---- figures ---- */

struct index_figures {
	size_t objects;			/* known to exist */
	size_t roots;			/* of our own kinds */
	size_t problems;		/* roots with status.problem */
	size_t expiring;		/* roots with a certificate that expires soon, or has */
	size_t without_policy;		/* APIs whose PolicyApplied is False or Unknown */
	size_t unenforced;		/* roots whose AccessEnforced is False */
	size_t without_documents;	/* APIs whose image has no documents */
	size_t records;			/* inputs and children recorded by them */
	size_t due;			/* messages that wait to be told */
	size_t bytes;			/* of our own structures */
	size_t outdated;		/* APIs that the upgrade has not reached */
	const char *upgrade_stopped_by; /* "namespace/name" of an API; NULL: none */
	const char *fullest_gateway;	/* "namespace/name" of a SharedGateway, or NULL */
	unsigned int fullest_percent;
};

struct index_figures index_figures(const struct index *ix);

#endif
