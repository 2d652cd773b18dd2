/* The operator's streams, and the call that creates them and the consumers of lib/msg/subject.h.
 *
 * The watcher calls it at every connection, so a server that lost its disk has them again before
 * the resync refills it.
 *
 * WORK  cr.> job.> build.>   one message per subject, file: the objects to reconcile
 * EVT   evt.api.> evt.build.> evt.deploy.> evt.endpoint.> evt.portal.>
 *                            CloudEvents for people and other systems, 7 days
 * USAGE evt.usage.>          the same about calls of APIs, a day; apart, so that busy gateways push
 *                            out no other events
 * TOTALS totals.>            one message per subject, 91 days: the portal's daily statistics
 * BILLS bills.>              one message per subject: monthly totals, which only the portal drops
 * DLQ   advisories           what was delivered too often or terminated, 14 days
 *
 * bus-access creates one more in an account of its own:
 *
 * QUOTAS quotas.>            a log of counts for each API (gateway/usage/quota/ledger.h)
 */
#ifndef LIB_BUS_TOPOLOGY_H
#define LIB_BUS_TOPOLOGY_H

#include "lib/base/attr.h"

struct bus;
struct err;

#define BUS_STREAM_WORK "WORK"
#define BUS_STREAM_EVENTS "EVT"
#define BUS_STREAM_USAGE "USAGE"
#define BUS_STREAM_TOTALS "TOTALS"
#define BUS_STREAM_BILLS "BILLS"
#define BUS_STREAM_QUOTAS "QUOTAS"
#define BUS_QUOTA_PREFIX "quotas."
/* The record in TOTALS whose member "after" is the last event of USAGE that has been added up. */
#define BUS_USAGE_CURSOR "totals.cursor"

enum {
	BUS_ACK_WAIT_S = 10,
	BUS_EVENTS_KEPT_S = 7 * 24 * 60 * 60,
	BUS_MAX_MESSAGE = 64 * 1024,
	/* Gateways of all versions rely on these two. */
	BUS_QUOTA_BATCHES = 32, /* kept of each API */
	BUS_QUOTA_BATCH_BYTES = 16 * 1024,
};

struct bus_size {
	int replicas;	/* of each stream, 1 or 3 */
	int volume_gib; /* of each server; the streams' limits are proportional to it */
};

#define BUS_DEFAULT_SIZE ((struct bus_size){ .replicas = 1, .volume_gib = 1 })

/* Creates or updates all streams and consumers; idempotent.
 * ERR_CONFLICT: a stream that is not ours has subjects of one of ours and takes what is published
 * there, as after the way back from a newer version; WORK and its consumers are as they should be,
 * so reconciles go on. err says which stream and what to do. The same if the server refuses TOTALS
 * or BILLS. */
bool bus_ensure_topology(struct bus *b, struct bus_size size, struct err *err) MUST_CHECK;

#endif
