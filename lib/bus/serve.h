/* The receiving side of store.h, for a program that acts as a proxy between clients and a stream.
 *
 * The replies have the form of JetStream's, so bus_read and bus_write of any release accept them. A
 * reply that cannot be sent is dropped, and its client times out.
 */
#ifndef LIB_BUS_SERVE_H
#define LIB_BUS_SERVE_H

#include "lib/bus/store.h"

/* A request from a client. It is a single allocation, which the caller frees. */
struct bus_request {
	struct bus_record record; /* its sequence is the one that a write expects */
	const char *reply;
	size_t bytes; /* the size of the allocation */
	int64_t received_us;
	struct bus_request *next; /* for the caller's queue */
	char texts[];
};

/* Returns the next request on the subject in bus_options, or NULL if none arrives in time. */
struct bus_request *bus_request_next(struct bus *b, int timeout_ms);

/* Returns whether the request's client has timed out, or is about to. */
bool bus_request_is_stale(const struct bus_request *r);

/* Decodes the filter and the sequence number of a request from bus_read. The filter is NULL if the
 * request is malformed. */
struct bus_range bus_request_range(struct arena *a, const struct bus_request *r);

void bus_reply_records(
	struct bus *b, const struct bus_request *r, const struct vec *records, bool has_more);
void bus_reply_stored(struct bus *b, const struct bus_request *r, int64_t sequence);

/* Replies with an error. The client receives ERR_CONFLICT and ERR_LIMIT unchanged, and any other
 * code as ERR_UNAVAILABLE. */
void bus_reply_error(struct bus *b, const struct bus_request *r, const struct err *failure);

#endif
