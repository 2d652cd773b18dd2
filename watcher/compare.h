/* Whether what is recorded still is what is known: the comparison itself. Internal to the watcher's
 * pure part. */
#ifndef WATCHER_COMPARE_H
#define WATCHER_COMPARE_H

#include <stdint.h>

#include "lib/api/kind.h"

struct edge;
struct index;
struct node;
struct root;

enum verdict {
	VERDICT_SETTLED,
	VERDICT_BEHIND,	 /* the record is newer than what the streams have brought */
	VERDICT_UNSURE,	 /* different, but perhaps the record is on its way */
	VERDICT_LATER,	 /* news that can wait for more important ones */
	VERDICT_IN_TURN, /* news for every API, told to one after the other */
	VERDICT_MOVED,
};

/* Compared by resourceVersion, everywhere: our own kinds, ConfigMaps, Secrets, PortalAPIs, Istio's
 * Gateways. Children of other kinds are compared by fingerprint. Of these kinds, except Services,
 * only our own objects are watched. */
bool compare_by_version(enum kind kind);

/* Kinds of which all objects of a namespace (ALL_NAMES) or of a Service together are an input. */
bool compare_is_collected(enum kind kind);

/* ConfigMap `portal` of the operator's namespace: when the portal comes or goes, each gateway may
 * have to be replaced. */
bool compare_is_for_all(const struct index *ix, const struct node *n);

enum verdict compare_edge(const struct index *ix, const struct edge *e);

/* The edge is to be named as moved. */
bool compare_is_moved(const struct index *ix, const struct edge *e);

/* What is known of an edge's target, as a number: differs when anything of it does. Never 0. */
uint64_t compare_knowledge(const struct edge *e);

/* Puts the root into the queue or takes it out, as it deserves. */
void compare_root(struct index *ix, struct root *r);

/* Calls compare_root for each root whose status records the node. */
void compare_users(struct index *ix, const struct node *n);

/* Nothing differs and the object says that it is Ready. */
bool compare_is_settled(const struct index *ix, const struct root *r);

/* Comparing makes sense: this replica leads, and every kind was listed. */
bool compare_is_active(const struct index *ix);

#endif
