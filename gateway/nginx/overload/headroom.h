/* Tracks the headroom: the memory that is left below the pod's limit. As it shrinks, the gateway
 * frees unused memory, closes idle connections, refuses new requests, and finally aborts running
 * ones. */
#ifndef GATEWAY_NGINX_OVERLOAD_HEADROOM_H
#define GATEWAY_NGINX_OVERLOAD_HEADROOM_H

#include "gateway/nginx/apim.h"

/* Levels of free memory, in 32nds of the limit. Each name says what happens below the level. */
enum headroom_level {
	HEADROOM_TRIM = 16,
	HEADROOM_CLOSE_OLD = 8,	  /* connections without a call */
	HEADROOM_CLOSE_YOUNG = 6, /* pending requests are ended, too */
	HEADROOM_REFUSE_BUSY = 5, /* calls of busy operations, and large request bodies */
	HEADROOM_REFUSE_ALL = 4,
	HEADROOM_END_CALLS = 2,
};

/* A worker's last sample, in bytes. Without a limit, `free` is above all levels. */
struct headroom {
	_Atomic int64_t limit; /* 0 if there is none */
	int64_t free;
	int64_t available;   /* `free` minus what is allocated but not yet written */
	ngx_msec_t valid_ms; /* the time until a new sample is needed */
};

extern struct headroom headroom;

bool headroom_start(struct apim *m, ngx_cycle_t *cycle);
void headroom_sample(void);

/* Reads the memory limit again, because Kubernetes can resize a running pod. */
void headroom_follow_limit(void);

static inline int64_t headroom_level_bytes(enum headroom_level level)
{
	return headroom.limit / 32 * level;
}

static inline bool headroom_is_below(enum headroom_level level)
{
	return headroom.available < headroom_level_bytes(level);
}

/* Returns whether n more bytes would leave that level free, according to the last sample. */
static inline bool headroom_has(size_t n, enum headroom_level level)
{
	return headroom.available - (int64_t)n >= headroom_level_bytes(level);
}

/* Works like headroom_has with a new measurement, and trims the heap if needed. Any thread may call
 * it. */
bool headroom_make(size_t n, enum headroom_level level);

/* Adjusts the count of promised bytes: memory that is allocated but not written yet, and so does
 * not show in measurements. */
void headroom_promise(int64_t change);

/* Works like headroom_promise for memory that may never be allocated. Returned bytes are therefore
 * available again without a new sample. */
void headroom_reserve(int64_t change);

#endif
