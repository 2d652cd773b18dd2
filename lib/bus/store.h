/* Uses a JetStream stream as storage. Reads need no consumer, and writes use optimistic
 * concurrency: they fail if another writer came first.
 *
 * In a fiber these calls yield while they wait, and any number may be in progress. They need NATS
 * 2.11, which has batches for direct get.
 */
#ifndef LIB_BUS_STORE_H
#define LIB_BUS_STORE_H

#include "lib/bus/bus.h"

enum {
	/* Pass at most this many subjects to bus_read_last, or records to bus_write. */
	BUS_MAX_BATCH = 256,
};

struct bus_record {
	const char *subject;
	const char *text;
	const char *ce_subject; /* the subject of its CloudEvent, or NULL */
	int64_t sequence;
	const struct json *event; /* the record as a CloudEvent, with bus_range.as_events */
	size_t n;		  /* the length of `text` in bytes */
	bool is_binary;		  /* a write sends n bytes, instead of stopping at a NUL */
};

struct bus_range {
	const char *stream;
	const char *filter; /* a subject, with wildcards */
	int64_t after;	    /* read the records after this sequence number */
	int64_t since_s;    /* if not 0, read from this Unix time on instead */
	size_t max_bytes;   /* limits the size of one read */
	bool as_events;	    /* also decode each record as a CloudEvent */
};

/* Returns a range of the stream QUOTAS that is large enough for the whole log of an API. */
struct bus_range bus_quota_range(const char *filter, int64_t after);

/* Reads a range, and appends its records (struct bus_record *) to ret, oldest first. Sets *ret_more
 * if there are more records than fit. */
bool bus_read(struct bus *b, struct arena *a, const struct bus_range *range, struct vec *ret,
	bool *ret_more, struct err *err) MUST_CHECK;

/* Appends the last record of each subject (const char *) to ret. Subjects without a record are
 * skipped. With wildcards, the call fails with ERR_LIMIT if more than 1,024 subjects match. */
bool bus_read_last(struct bus *b, struct arena *a, const char *stream, const struct vec *subjects,
	struct vec *ret, struct err *err) MUST_CHECK;

/* Returns the subject's record among those that were read, or a new one without text. */
struct bus_record *bus_record_of(struct arena *a, const struct vec *stored, const char *subject);

/* Stores the records (struct bus_record *), and updates their sequence numbers. Each record's
 * `sequence` must be the last one of its subject, or 0 for a new subject; otherwise the call fails
 * with ERR_CONFLICT. It fails with ERR_LIMIT if the storage is full. After an error, any of the
 * records may have been stored. */
bool bus_write(struct bus *b, const struct vec *records, struct err *err) MUST_CHECK;
bool bus_write_one(struct bus *b, struct bus_record *r, struct err *err) MUST_CHECK;

struct bus_stream_state {
	int64_t messages;
	int64_t bytes;
	int64_t max_bytes;
	int64_t last_sequence; /* the highest number that the stream has assigned */
	int64_t first_s;       /* the Unix time of the oldest message, or 0 */
	int64_t age_s;	       /* of the oldest message */
	int64_t max_age_s;     /* 0 if there is no limit */
};

bool bus_stream_state(struct bus *b, const char *stream, struct bus_stream_state *ret,
	struct err *err) MUST_CHECK;

#endif
