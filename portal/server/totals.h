/* Aggregates the gateways' usage events from the NATS stream USAGE into the streams TOTALS and
 * BILLS. Only one replica aggregates at a time. No state is kept in memory, so a replica that is
 * killed loses nothing (ADR 41). */
#ifndef PORTAL_SERVER_TOTALS_H
#define PORTAL_SERVER_TOTALS_H

#include <stdint.h>

#include "lib/base/clock.h"
#include "lib/kube/ops.h"

struct bus;
struct mailer;
struct portal;
struct totals;

/* Creates the aggregator. The bus, portal and mailer must outlive it. */
struct totals *totals_new(struct bus *bus, struct portal *portal, struct kube_ops kube,
	struct mailer *mailer, struct clock_ops clock);
void totals_free(struct totals *x); /* accepts NULL */

/* Continues the current round of aggregation, or starts one that is due if may_begin is true.
 * Returns whether a round is in progress. */
bool totals_turn(struct totals *x, bool may_begin);

uint64_t totals_failures(const struct totals *x); /* rounds that failed */

#endif
