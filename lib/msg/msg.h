/* The messages of proto/bus.proto as one struct.
 *
 * A message names an object and carries no state. Decoding checks every field before it is used in
 * a URL or a subject, because protobuf accepts any text, including invalid UTF-8.
 */
#ifndef LIB_MSG_MSG_H
#define LIB_MSG_MSG_H

#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"
#include "lib/msg/subject.h"

struct arena;
struct err;

enum {
	MSG_MAX_BYTES = 64 * 1024,
	MSG_MAX_MOVED = 256,
	MSG_MAX_CAUSE = 512,
	MSG_MAX_IMAGE = 512,
};

struct msg {
	enum msg_type type;
	struct ref ref;	 /* the object to reconcile */
	const char *uid; /* as last seen; "" if unknown */
	int64_t generation;
	const char *resource_version;
	const char *cause; /* for the log: "generation 3", "ConfigMap store-swagger changed" */
	const char *traceparent;
	/* resourceVersion of the last change of a shared input (lib/plan/mark.h) that the watcher
	 * had seen; 0 if unknown. */
	uint64_t system_mark;
	/* ResourceChanged: inputs and children (struct ref *) that differ from the status. */
	struct vec moved;
	bool is_key_check; /* ResourceChanged: see key_check in proto/bus.proto */
	const char *image; /* ImageReady and BuildFailed: for the log */
};

/* The bytes live in the arena. NULL strings become "". Members that the type lacks are omitted.
 * `cause`, `image` and `moved` are cut to fit the limits; `moved` keeps at least one entry. */
void msg_encode(struct arena *a, const struct msg *m, const void **ret_bytes, size_t *ret_n);

/* type: see subject_msg_type. ERR_INVALID: the bytes are no such message, or have a name that no
 * Kubernetes object can have. On success all strings are printable ASCII, and none is NULL. */
bool msg_decode(struct arena *a, enum msg_type type, const void *bytes, size_t n, struct msg *ret,
	struct err *err) MUST_CHECK;

#endif
