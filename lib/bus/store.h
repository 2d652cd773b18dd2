/* A stream as storage: reads without a consumer, and writes that fail if another was first.
 *
 * In a fiber these calls yield while they wait, and any number may be in progress. They need NATS
 * 2.11, which has batches for direct get.
 */
#ifndef LIB_BUS_STORE_H
#define LIB_BUS_STORE_H

#include "lib/bus/bus.h"

enum {
	BUS_MAX_BATCH = 256, /* subjects of bus_read_last, records of bus_write */
};

struct bus_record {
	const char *subject;
	const char *text;
	const char *ce_subject; /* NULL: none */
	int64_t sequence;
	const struct json *event; /* in the JSON format of CloudEvents, with as_events */
	size_t n;		  /* bytes of text; a write uses it only with is_binary */
	bool is_binary;
};

struct bus_range {
	const char *stream;
	const char *filter; /* a subject, with wildcards */
	int64_t after;	    /* a sequence number */
	int64_t since_s;    /* stored at this Unix time or later; 0: by `after` */
	size_t max_bytes;
	bool as_events;
};

/* Of stream QUOTAS, with room for the whole log of an API. */
struct bus_range bus_quota_range(const char *filter, int64_t after);

/* Appends struct bus_record * to ret, oldest first. *ret_more: others did not fit. */
bool bus_read(struct bus *b, struct arena *a, const struct bus_range *range, struct vec *ret,
	bool *ret_more, struct err *err) MUST_CHECK;

/* The same with the last record of each subject (const char *) that has one. */
bool bus_read_last(struct bus *b, struct arena *a, const char *stream, const struct vec *subjects,
	struct vec *ret, struct err *err) MUST_CHECK;

/* Stores each struct bus_record * if its sequence is still the last of its subject (0: there is
 * none), and gives it the new one. ERR_CONFLICT otherwise, and ERR_LIMIT if there is no room. After
 * an error any of them may be stored. */
bool bus_write(struct bus *b, const struct vec *records, struct err *err) MUST_CHECK;
bool bus_write_one(struct bus *b, struct bus_record *r, struct err *err) MUST_CHECK;

/* The highest sequence number that the stream has given. */
bool bus_last_sequence(struct bus *b, const char *stream, int64_t *ret, struct err *err) MUST_CHECK;

#endif
