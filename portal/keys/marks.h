/* What has to be remembered about tokens, which are not stored themselves: ConfigMap
 * MARKS_CONFIG_MAP in the portal's namespace.
 *
 * A mark is an id with a value and an end. Marks are written with the response's transaction, so a
 * replica that decided from older marks decides again. Expired ones go away with the next write.
 */
#ifndef PORTAL_KEYS_MARKS_H
#define PORTAL_KEYS_MARKS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct txn;

#define MARKS_CONFIG_MAP "wso2apim-tokens"

enum mark_type {
	MARK_REVOKED, /* a token for APIs by its jti, or "<key id>.*": gateways are told */
	MARK_GRANT,   /* a sign-in with a password by its id: the last refresh token that was used,
			 or MARK_ENDED; and "user:<owner>", see rest.c */
	MARK_TYPES,
};

enum {
	MARK_ENDED = INT32_MAX,
	MARKS_MAX_BYTES = 1040 * 1000, /* of all types together; Kubernetes stores up to 1 MiB */
};

struct mark {
	const char *id;
	int64_t value;
	int64_t expires_s; /* 0: never */
	const char *owner; /* see marks_owner; NULL: the line has none */
};

/* A user as a mark names one: short, and without spaces. */
const char *marks_owner(struct arena *a, const char *user);

/* All that have not expired when they were read, by id: struct mark *, until the handler returns.
 * NULL: they have to be read first; return at once. */
const struct vec *marks_all(struct txn *t, enum mark_type type);

/* *ret 0: there is no such mark. False: return at once. */
bool marks_get(struct txn *t, enum mark_type type, const char *id, int64_t *ret) MUST_CHECK;

/* A copy of the unexpired marks as this transaction leaves them so far, by id. False: return at
 * once. */
bool marks_copy(struct txn *t, enum mark_type type, struct vec *ret) MUST_CHECK;

/* Replaces all marks of the type in this transaction. False: return at once; the response is set if
 * they exceed MARKS_MAX_BYTES. */
bool marks_write(struct txn *t, enum mark_type type, const struct vec *marks) MUST_CHECK;

void marks_sort(struct vec *marks); /* by id */

/* Whether a token of that jti is revoked: itself, or all of its key or secret. False: return at
 * once. */
bool marks_revoked(struct txn *t, const char *jti, bool *ret) MUST_CHECK;

#endif
