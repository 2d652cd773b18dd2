/* The structures behind index.h: nodes for objects, edges from an object of ours to each object
 * that its status records. Internal to the watcher's pure part.
 */
#ifndef WATCHER_GRAPH_H
#define WATCHER_GRAPH_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

/* The default hash falls through a switch in a way that clang warns of. */
#define HASH_FUNCTION(key, len, hash) HASH_FNV(key, len, hash)
#define uthash_fatal(msg) abort()
#include <uthash.h>

#include "lib/api/kind.h"

struct arena;
struct clock_ops;
struct json;
struct root;

LIST_HEAD(edge_list, edge);
LIST_HEAD(link_list, link);
TAILQ_HEAD(root_list, root);
TAILQ_HEAD(job_list, job);

enum {
	UID_SIZE = 40,
	KEY_SIZE = 63 + 1 + 253 + 1,
};

/* What is down because a Deployment has no available pod. */
enum node_outage {
	OUTAGE_NONE,
	OUTAGE_GATEWAY,
	OUTAGE_PORTAL,
};

/* An object, existing or recorded as missing. Freed when nothing refers to it. */
struct node {
	UT_hash_handle hh;	 /* in index.nodes[kind], by key */
	struct edge_list users;	 /* records of it */
	struct root *root;	 /* of our own kinds */
	struct job *job;	 /* of Jobs */
	struct link *link;	 /* to the root that must record it, or NULL */
	struct link_list linked; /* from the objects that it must record */
	uint64_t version; /* resourceVersion as last seen, its deletion included; 0: never seen */
	uint64_t spec;	  /* fingerprint of child_version, of kinds that are watched whole */
	uint64_t state; /* of child_state; for endpoints, ready slices; for an API, members_part */
	uint32_t owned; /* Jobs that it owns */
	uint32_t list;	/* number of the list that it was last seen in or since */
	uint8_t kind;
	bool present;
	bool is_short;	/* a Deployment that is available, but has fewer pods than it wants */
	uint8_t outage; /* enum node_outage */
	uint16_t ns_len;
	char key[]; /* "ns/name" */
};

enum edge_role {
	EDGE_INPUT,
	EDGE_CHILD,
};

/* One line of status.dependencies or status.children. */
struct edge {
	LIST_ENTRY(edge) user; /* in node->users */
	struct root *root;
	struct node *node;
	uint64_t recorded; /* resourceVersion (0: missing), or fingerprint of child_version */
	uint64_t state;	   /* fingerprint of child_state, of the same kinds as the node's */
	uint64_t told;	   /* compare_knowledge() that was told last; 0: none */
	enum edge_role role;
};

/* From an existing object to the root that its annotation names (lib/plan/stray.h). */
struct link {
	LIST_ENTRY(link) entry; /* in owner->linked */
	struct node *node;
	struct node *owner;
	uint64_t told;	/* the owner's version when this was last reported as a stray, or 0 */
	uint8_t misses; /* consecutive searches that found it unrecorded */
};

/* The APIs of a namespace that fetch the keys of the same issuers. It has at least one. */
struct key_group {
	UT_hash_handle hh; /* in index.keys.groups, by key */
	uint64_t key;
	struct root_list members; /* the first is checked next */
};

/* An object of ours. */
struct root {
	struct node *node;
	TAILQ_ENTRY(root) due;	   /* in index.due */
	TAILQ_ENTRY(root) waiting; /* in index.waiting, oldest first */
	bool is_due;
	bool is_waiting;
	bool patient; /* has waited: what is unsure counts */
	bool gone;    /* a tombstone: deleted, to be told */
	bool deleting;
	bool ready;
	bool has_problem;
	bool has_failure; /* a problem that is more than a notice */
	bool expires;	  /* a certificate, soon or already */
	bool lacks_policy;
	bool is_unenforced;   /* AccessEnforced is False */
	bool lacks_documents; /* the reason of Programmed is ImageWithoutDocuments */
	bool forced;	      /* reconcile even if nothing changed */
	bool told_deleting;
	uint8_t used_percent;	  /* of a SharedGateway: the highest in its status */
	struct upgrade {	  /* of an API or a SharedGateway */
		bool is_outdated; /* reconciled with other images of the operator */
		bool is_rolling;  /* it was ready until its upgrade began */
		bool is_ready;	  /* condition Ready, even while it is Reconciling */
		bool is_built;
		int64_t requested_us;
		int64_t unready_us; /* since when; 0: unknown */
	} upgrade;
	int64_t generation;
	int64_t observed;
	int64_t told_generation;
	struct labels { /* fingerprints; 0 unless it passes labels on */
		uint64_t live;
		uint64_t observed;
		uint64_t told;
	} labels;
	int64_t traced_generation; /* that the trace was made for */
	int64_t waiting_until_us;
	int64_t since_us; /* of the event that made it due */
	struct requeue {
		int64_t at_s; /* status.requeue.at, or 0 if unset */
		int64_t interval_s;
		int64_t due_ms;		/* of the next request */
		int64_t eager_until_ms; /* until then, it is repeated at each step of the timer */
		int64_t repeats;	/* requests so far */
		uint64_t stall; /* fingerprint of what has stalled it, or 0 if it is not Stalled */
	} requeue;
	struct {			 /* of an API: key_check.h */
		struct key_group *group; /* NULL: its keys are not checked */
		TAILQ_ENTRY(root) member;
		TAILQ_ENTRY(root) delayed; /* in index.keys.delayed, unless due_s is 0 */
		int64_t due_s;
		uint64_t reason;   /* fingerprint of that of KeysAvailable; 0: none */
		uint32_t requests; /* so far; part of message ids */
		bool is_requested; /* and not published yet */
	} keys;
	uint64_t trace[3];
	size_t n_edges;
	struct edge *edges;
	char uid[UID_SIZE];
};

enum job_state {
	JOB_RUNNING,
	JOB_COMPLETE,
	JOB_FAILED,
};

/* A Job of ours. */
struct job {
	struct node *node;
	struct node *owner; /* of kind API */
	TAILQ_ENTRY(job) due;
	bool is_due;
	bool gone;
	bool pod_ended; /* told before the Job controller has counted it */
	bool pod_told;
	enum job_state state;
	int64_t since_us;
	char uid[UID_SIZE];
};

struct index {
	const struct clock_ops *clock;
	struct arena *scratch; /* of one event */
	uint64_t kinds;	       /* bit set: watched */
	const char *system_ns;
	const char *const *images;
	size_t n_images;
	struct {
		bool is_possible; /* false saves the search for outdated APIs */
		int64_t ticked_us;
		size_t n_outdated;
		char stopped_by[KEY_SIZE]; /* an API that did not become ready again; "": none */
	} upgrade;
	struct {
		struct key_group *groups;
		struct root_list delayed; /* the earliest first */
		int64_t ticked_s;
	} keys;
	struct {
		bool are_possible; /* false saves the search */
		int64_t due_us;
	} strays;
	int64_t portal_us; /* not before then another API is told of the portal */
	struct {
		int64_t due_ms;	    /* no requeue is requested before then */
		int64_t second;	    /* of the last request */
		size_t n_requested; /* in that second */
	} requeues;
	uint64_t system_mark; /* lib/plan/mark.h */
	uint64_t listed;      /* bit set: listed at least once */
	bool lacks_mesh;      /* the cluster does not serve Istio's kinds */
	bool may_lack_portal; /* false saves the search for an API with an old record of the portal
			       */
	bool leading;
	uint64_t round; /* of complete comparisons; begins anywhere, part of message ids */
	struct node *nodes[KIND_COUNT];
	uint64_t stream[KIND_COUNT]; /* resourceVersion that the stream has reached */
	uint32_t list[KIND_COUNT];   /* number of the present list */
	struct root_list due;
	struct job_list due_jobs;
	struct root_list waiting;
	size_t n_present;
	size_t n_roots; /* without tombstones, as the next four */
	size_t n_problems;
	size_t n_expiring;
	size_t n_without_policy;
	size_t n_unenforced;
	size_t n_without_documents;
	size_t n_due;
	size_t n_edges;
	size_t bytes;
};

/* ---- nodes ---- */

/* NULL if nothing is known of it. */
struct node *graph_find(const struct index *ix, enum kind kind, const char *ns, const char *name);

/* Made if need be. */
struct node *graph_node(struct index *ix, enum kind kind, const char *ns, const char *name);

/* Frees it if nothing is known of it and nothing refers to it. */
void graph_release(struct index *ix, struct node *n);

/* Replaces the node's link. An owner of NULL only removes it. */
void graph_link(struct index *ix, struct node *n, struct node *owner);

const char *node_name(const struct node *n);

/* ---- roots and jobs ---- */

struct root *graph_root(struct index *ix, struct node *n); /* made if need be */
void graph_drop_root(struct index *ix, struct root *r);	   /* with its edges; may free the node */
struct job *graph_job(struct index *ix, struct node *n);
void graph_own_job(struct index *ix, struct job *j, struct node *owner);
void graph_drop_job(struct index *ix, struct job *j);

struct edge_spec {
	enum kind kind;
	const char *ns;
	const char *name;
	uint64_t recorded;
	uint64_t state;
	enum edge_role role;
};

/* Replaces the records; what was told of an unchanged target stays told. */
void graph_set_edges(struct index *ix, struct root *r, const struct edge_spec *specs, size_t n);

/* ---- queues ---- */

void graph_due(struct index *ix, struct root *r);
void graph_not_due(struct index *ix, struct root *r);
void graph_due_job(struct index *ix, struct job *j);
void graph_not_due_job(struct index *ix, struct job *j);
void graph_wait(struct index *ix, struct root *r, int64_t until_us); /* the earlier end counts */
void graph_not_waiting(struct index *ix, struct root *r);
void graph_not_delayed(struct index *ix, struct root *r);

/* A root is in one group at most. Leaving it cancels the root's checks. */
void graph_join_group(struct index *ix, struct root *r, uint64_t key);
void graph_leave_group(struct index *ix, struct root *r);

void graph_bury_root(struct index *ix, struct root *r);

bool graph_is_watched(const struct index *ix, enum kind kind);
uint64_t graph_version_parse(const char *version); /* returns 0 unless it is a decimal number */
void graph_uid_copy(char uid[UID_SIZE], const struct json *object);
uint64_t graph_fingerprint(const char *text);
int64_t graph_now_us(const struct index *ix);
void graph_free(struct index *ix);

#endif
