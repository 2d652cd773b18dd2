/* A queue of the portal's CloudEvents, which are published in order. Events wait while the bus is
 * unavailable. Beyond EVENTS_MAX, the oldest ones are dropped and counted. */
#ifndef PORTAL_SERVER_EVENTS_H
#define PORTAL_SERVER_EVENTS_H

#include <stddef.h>
#include <stdint.h>

struct bus_ops;
struct clock_ops;
struct events;
struct txn_event;

enum {
	EVENTS_MAX = 1000,
};

struct events *events_new(void);
void events_free(struct events *e); /* accepts NULL */

void events_add(struct events *e, const struct txn_event *event, const struct clock_ops *clock);

/* Publishes the queued events. After a failure it stops, and does nothing for a few seconds. */
void events_publish(struct events *e, const struct bus_ops *bus, int64_t now_us);

size_t events_waiting(const struct events *e);
uint64_t events_dropped(const struct events *e);

#endif
