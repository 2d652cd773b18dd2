/* The subjects of the bus: which message each carries, who publishes it and who consumes it.
 *
 * The JetStream consumers are derived from this table (lib/bus/topology.c). A unit test compares
 * deploy/bus/nats.conf and the head of each main.c with it.
 */
#ifndef LIB_MSG_SUBJECT_H
#define LIB_MSG_SUBJECT_H

#include "lib/base/vec.h"

struct arena;

/* The first four are the messages of proto/bus.proto. They travel in stream WORK. */
enum msg_type {
	MSG_RESOURCE_CHANGED,
	MSG_BUILD_REQUESTED,
	MSG_IMAGE_READY,
	MSG_BUILD_FAILED,
	MSG_CLOUD_EVENT,
	MSG_USAGE_TOTAL,
};

enum subject {
	SUBJECT_SECURITY,
	SUBJECT_RATE_LIMITING,
	SUBJECT_TARGET_ENDPOINT,
	SUBJECT_API,
	SUBJECT_SHARED_GATEWAY,
	SUBJECT_BUILD_REQUEST,
	SUBJECT_JOB,
	SUBJECT_IMAGE_READY,
	SUBJECT_BUILD_FAILED,
	SUBJECT_BUILD_PROGRESS,
	SUBJECT_EVT_API,
	SUBJECT_EVT_BUILD,
	SUBJECT_EVT_DEPLOY,
	SUBJECT_EVT_ENDPOINT,
	SUBJECT_EVT_PORTAL,
	SUBJECT_EVT_USAGE,
	SUBJECT_TOTALS,
	SUBJECT_BILLS,
	SUBJECT_COUNT,
};

struct subject_info {
	const char *prefix; /* in stream WORK, ".<namespace>.<name>" follows */
	enum msg_type type;
	const char *consumer;	   /* NULL if only outside subscribers consume it */
	const char *publishers[2]; /* the second may be NULL */
};

const struct subject_info *subject_info(enum subject s);

/* Returns the name of the type, such as "ResourceChanged" or "ImageReady". */
const char *msg_type_name(enum msg_type type);

/* Returns the type of the messages on a subject of the stream WORK. An unknown subject is read as
 * ResourceChanged, because any message that a later release adds must have its fields. */
enum msg_type subject_msg_type(const char *subject);

/* Returns the names (const char *) of the services that consume the stream WORK. */
struct vec subject_consumers(struct arena *a);

/* Returns the consumer's filters (const char *), such as "cr.api.>". They do not overlap, as NATS
 * requires. */
struct vec subject_filters(struct arena *a, const char *consumer);

/* Converts a Kubernetes name to a single token of a subject: "." becomes "_", which no name
 * contains. */
char *subject_token(struct arena *a, const char *name);

/* Returns "<prefix>.<ns>.<name>". */
char *subject_for(struct arena *a, const char *prefix, const char *ns, const char *name);

#endif
