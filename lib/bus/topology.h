/* The operator's streams, and the call that creates them and the consumers of lib/msg/subject.h.
 *
 * The watcher calls it at every connection, so a server that lost its disk has them again before
 * the resync refills it.
 *
 * WORK  cr.> job.> build.>   one message per subject, file: the objects to reconcile
 * EVT   evt.api.> evt.build.> evt.deploy.> evt.endpoint.> evt.portal.>
 *                            CloudEvents for people and other systems, 7 days
 * USAGE evt.usage.>          the same about calls of APIs, a day; apart, so that busy gateways push
 *                            out neither the others nor, beyond a bound for each API, each other's
 * TOTALS totals.>            one message per subject, 91 days: usage as the portal has added it up
 * DLQ   advisories           what was delivered too often or terminated, 14 days
 *
 * bus-access creates one more in an account of its own:
 *
 * QUOTAS quotas.>            a log of counts for each API (gateway/usage/quota/ledger.h)
 */
#ifndef LIB_BUS_TOPOLOGY_H
#define LIB_BUS_TOPOLOGY_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct bus;
struct err;

#define BUS_STREAM_WORK "WORK"
#define BUS_STREAM_EVENTS "EVT"
#define BUS_STREAM_USAGE "USAGE"
#define BUS_STREAM_TOTALS "TOTALS"
#define BUS_STREAM_QUOTAS "QUOTAS"
#define BUS_QUOTA_PREFIX "quotas."

enum {
	BUS_ACK_WAIT_S = 10,
	BUS_EVENTS_KEPT_S = 7 * 24 * 60 * 60,
	BUS_MAX_MESSAGE = 64 * 1024,
	/* Gateways of all versions rely on these two. */
	BUS_QUOTA_BATCHES = 32, /* kept of each API */
	BUS_QUOTA_BATCH_BYTES = 16 * 1024,
};

/* Creates or updates all streams and consumers; idempotent. `replicas`: of the streams, 1 or 3.
 * ERR_CONFLICT: a stream that is not ours has subjects of one of ours and takes what is published
 * there, as after the way back from a newer version; WORK and its consumers are as they should be,
 * so reconciles go on. err says which stream and what to do. The same if the server refuses TOTALS.
 */
bool bus_ensure_topology(struct bus *b, int replicas, struct err *err) MUST_CHECK;

#endif
