/* The receiving side of store.h, for a program that stands between clients and a stream.
 *
 * The replies have the form of JetStream's, so bus_read and bus_write of any release accept them.
 * A reply that cannot be sent is dropped, and its client times out.
 */
#ifndef LIB_BUS_SERVE_H
#define LIB_BUS_SERVE_H

#include "lib/bus/store.h"

/* One allocation, which the caller frees. */
struct bus_request {
	struct bus_record record; /* its sequence is the one that a write expects */
	const char *reply;
	size_t bytes; /* of the allocation */
	int64_t received_us;
	struct bus_request *next; /* for the caller's queue */
	char texts[];
};

/* The next message on the subject of bus_options, or NULL. */
struct bus_request *bus_request_next(struct bus *b, int timeout_ms);

/* Its client has stopped waiting, or is about to. */
bool bus_request_is_stale(const struct bus_request *r);

/* The filter and the sequence of a bus_read. The filter is NULL if the request is malformed. */
struct bus_range bus_request_range(struct arena *a, const struct bus_request *r);

void bus_reply_records(
	struct bus *b, const struct bus_request *r, const struct vec *records, bool has_more);
void bus_reply_stored(struct bus *b, const struct bus_request *r, int64_t sequence);

/* The client gets ERR_CONFLICT and ERR_LIMIT as they are, and ERR_UNAVAILABLE for other codes. */
void bus_reply_error(struct bus *b, const struct bus_request *r, const struct err *failure);

#endif
