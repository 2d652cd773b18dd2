/* Stream TOTALS: one replica at a time adds the events of stream USAGE to it, and all read it.
 * Nothing is kept in memory, so a replica that is killed loses nothing (ADR 41).
 */
#ifndef PORTAL_SERVER_TOTALS_H
#define PORTAL_SERVER_TOTALS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/clock.h"
#include "portal/core/txn.h"

struct bus;
struct mailer;
struct portal;
struct totals;

/* Keeps the pointers. */
struct totals *totals_new(
	struct bus *bus, struct portal *portal, struct mailer *mailer, struct clock_ops clock);
void totals_free(struct totals *x); /* accepts NULL */

/* Continues a round of adding up, or begins one that is due if may_begin. True: it is in progress.
 */
bool totals_turn(struct totals *x, bool may_begin);

uint64_t totals_failures(const struct totals *x); /* rounds that failed */

/* For transactions, which run in fibers. */
struct totals_ops totals_ops(struct totals *x);

#endif
