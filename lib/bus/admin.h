/* Administration of the server: its configuration, and the streams of subscribers and quotas. */
#ifndef LIB_BUS_ADMIN_H
#define LIB_BUS_ADMIN_H

#include "lib/bus/bus.h"

/* A subscriber's account imports the operator's JetStream API under this prefix. */
#define BUS_ORIGIN_API "origin"

/* Makes the NATS server reload its configuration. The user must belong to the system account. */
bool bus_reload(struct bus *b, struct err *err) MUST_CHECK;

/* Runs the server's health check, and sets *ret to a list of {type, error}, or to NULL if the
 * server is healthy. The user must belong to the system account. */
bool bus_health_problems(
	struct bus *b, struct arena *a, const struct json **ret, struct err *err) MUST_CHECK;

/* Makes the stream EVT of the user's account a mirror of the operator's stream, limited to the
 * subjects in `filters`. `deliver` is the imported prefix on which events arrive. The server cannot
 * change filters, so a stream with different filters is replaced. Fails with ERR_UNAVAILABLE until
 * the mirror is connected. */
bool bus_ensure_mirror(struct bus *b, const struct json *filters, const char *deliver, int replicas,
	struct err *err) MUST_CHECK;

/* Creates or updates stream QUOTAS of the user's account. */
bool bus_ensure_quotas(struct bus *b, int replicas, struct err *err) MUST_CHECK;

/* Sets *ret to the subject of the oldest message, or to NULL if the stream is empty or does not
 * exist. */
bool bus_any_subject(struct bus *b, struct arena *a, const char *stream, const char **ret,
	struct err *err) MUST_CHECK;

bool bus_purge(struct bus *b, const char *stream, const char *filter, struct err *err) MUST_CHECK;

/* Deletes a stream and its consumers. A missing stream is not an error. */
bool bus_delete_stream(struct bus *b, const char *name, struct err *err) MUST_CHECK;

#endif
