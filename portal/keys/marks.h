/* The portal does not store the tokens that it issues. It only records which ones were revoked or
 * refreshed. Such a record is called a mark, and is an id with a value and an expiry time.
 *
 * Each application and each user has its own ConfigMap of marks, so they share neither room nor
 * conflicts (ADR 161). Marks are written in the request's transaction, so a handler that used stale
 * marks runs again. Each write drops the expired marks.
 *
 * Earlier releases stored all marks in MARKS_CONFIG_MAP. These shared marks still apply, but none
 * is added.
 *
 * The functions that take a transaction return false or NULL if the handler must return (see
 * txn.h).
 */
#ifndef PORTAL_KEYS_MARKS_H
#define PORTAL_KEYS_MARKS_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct json;
struct txn;

enum mark_type {
	MARK_REVOKED, /* see portal/token/revocation/family.h */
	/* The id of a grant (grant.h). The value is the serial of the last refresh token that was
	 * used, or MARK_ENDED. A mark with the id "user:<owner>" instead ends all grants of that
	 * user that expire up to the time in its value. */
	MARK_GRANT,
	MARK_TYPES,
};

enum {
	MARK_ENDED = INT32_MAX, /* above every serial, so all refresh tokens count as used */
	/* Gateways accept a token after its expiry, for a clock skew of at most this long. */
	MARKS_SKEW_S = 3600,
};

struct mark {
	const char *id;
	int64_t value;
	int64_t expires_s; /* 0 if it never expires */
};

/* The marks of one application or user. */
struct marks {
	enum mark_type type;
	const char *name;	   /* of the ConfigMap */
	const struct json *object; /* the stored ConfigMap, or NULL */
	const char *owner;	   /* see marks_owner */
	struct vec list;	   /* struct mark *, of which some may have expired */
	int64_t deleted_s;	   /* when the application was deleted, or 0 */
};

/* Returns whether every gateway refuses a token or key with this expiry (0 for never). Until then,
 * it must be possible to revoke it, and its revocation must be kept. */
bool expiry_has_passed_everywhere(int64_t expires_s, int64_t now_s);

/* Returns the short hash by which marks identify a user. */
const char *marks_owner(struct arena *a, const char *user);

void marks_decode(
	struct arena *a, const struct json *object, enum mark_type type, struct marks *ret);
void marks_drop_expired(struct marks *m, int64_t now_s);

/* Gets the cached marks of an application's id (MARK_REVOKED) or of a user (MARK_GRANT), including
 * this transaction's changes. */
bool marks_open(
	struct txn *t, enum mark_type type, const char *subject, struct marks *ret) MUST_CHECK;

/* Works like marks_open, but asks the API server. */
bool marks_open_latest(
	struct txn *t, enum mark_type type, const char *subject, struct marks *ret) MUST_CHECK;

/* Queues the write of the marks. The caller limits their number. */
void marks_write(struct txn *t, struct marks *m);

/* Returns the shared marks (struct mark *), sorted by id. They are valid until the handler returns.
 */
const struct vec *marks_shared(struct txn *t, enum mark_type type);

/* Returns the value of a mark in the result of marks_shared, or 0 if there is none. */
int64_t marks_shared_value(const struct vec *shared, const char *id);

#endif
