/* Administration of the server: its configuration, and the streams of subscribers and quotas. */
#ifndef LIB_BUS_ADMIN_H
#define LIB_BUS_ADMIN_H

#include "lib/bus/bus.h"

/* A subscriber's account imports the operator's JetStream API under this prefix. */
#define BUS_ORIGIN_API "origin"

/* Makes the server read its configuration again. For a user of the system account. */
bool bus_reload(struct bus *b, struct err *err) MUST_CHECK;

/* Makes stream EVT of the user's account a mirror of the operator's, with the subjects in the list
 * `filters`. `deliver` is the imported prefix on which events arrive. The server cannot change
 * filters, so a stream with others is replaced. ERR_UNAVAILABLE until the mirror is connected. */
bool bus_ensure_mirror(struct bus *b, const struct json *filters, const char *deliver, int replicas,
	struct err *err) MUST_CHECK;

/* Creates or updates stream QUOTAS of the user's account. */
bool bus_ensure_quotas(struct bus *b, int replicas, struct err *err) MUST_CHECK;

/* The subject of the oldest message; NULL if the stream is empty or does not exist. */
bool bus_any_subject(struct bus *b, struct arena *a, const char *stream, const char **ret,
	struct err *err) MUST_CHECK;

bool bus_purge(struct bus *b, const char *stream, const char *filter, struct err *err) MUST_CHECK;

/* With its consumers. */
bool bus_delete_stream(struct bus *b, const char *name, struct err *err) MUST_CHECK;

#endif
