/* The portal does not store the tokens that it issues. It only records which ones were revoked or
 * refreshed. These records are called marks, and are stored in the ConfigMap MARKS_CONFIG_MAP of
 * the portal's namespace.
 *
 * A mark is an id with a value and an expiry time. Marks are written in the request's transaction,
 * so a handler that used stale marks runs again. Each write drops the expired marks.
 *
 * The functions that take a transaction return false or NULL if the handler must return (see
 * txn.h).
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
	MARK_REVOKED, /* The jti of a revoked token, or "<key id>.*". Gateways get these marks. */
	/* The id of a password grant. The value is the serial of the last refresh token that was
	 * used, or MARK_ENDED. A mark with the id "user:<owner>" instead ends all grants of that
	 * user that expire up to the time in its value. */
	MARK_GRANT,
	MARK_TYPES,
};

enum {
	MARK_ENDED = INT32_MAX,	       /* above every serial, so all refresh tokens count as used */
	MARKS_MAX_BYTES = 1040 * 1000, /* of all types together; Kubernetes stores up to 1 MiB */
	/* Gateways accept a token after its expiry, for a clock skew of at most this long. */
	MARKS_SKEW_S = 3600,
};

struct mark {
	const char *id;
	int64_t value;
	int64_t expires_s; /* 0 if it never expires */
	const char *owner; /* see marks_owner; NULL if the stored line has none */
};

/* Returns whether every gateway refuses a token or key with this expiry (0 for never). Until then,
 * it must be possible to revoke it, and its revocation must be kept. */
bool expiry_has_passed_everywhere(int64_t expires_s, int64_t now_s);

/* Returns the short hash by which marks identify a user. */
const char *marks_owner(struct arena *a, const char *user);

/* Returns the marks (struct mark *) that had not expired when they were read, sorted by id. They
 * are valid until the handler returns. */
const struct vec *marks_all(struct txn *t, enum mark_type type);

/* Sets *ret to the value of a mark, or to 0 if there is none. */
bool marks_get(struct txn *t, enum mark_type type, const char *id, int64_t *ret) MUST_CHECK;

/* Copies the unexpired marks, sorted by id, including this transaction's changes. */
bool marks_copy(struct txn *t, enum mark_type type, struct vec *ret) MUST_CHECK;

/* Replaces all marks of the type. Responds with 503 if they exceed MARKS_MAX_BYTES. */
bool marks_write(struct txn *t, enum mark_type type, const struct vec *marks) MUST_CHECK;

void marks_sort(struct vec *marks); /* by id */

/* Sets *ret to whether the jti is revoked, either directly or by a wildcard for its key or
 * secret. */
bool marks_revoked(struct txn *t, const char *jti, bool *ret) MUST_CHECK;

#endif
