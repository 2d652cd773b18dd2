/* What has to be remembered about tokens, which are not stored themselves: ConfigMap
 * MARKS_CONFIG_MAP in the portal's namespace.
 *
 * A mark is an id with a value and an end. Marks are written with the response's transaction, so a
 * replica that decided from older marks decides again. Expired ones go away with the next write.
 */
#ifndef PORTAL_TOKEN_MARKS_H
#define PORTAL_TOKEN_MARKS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct txn;

#define MARKS_CONFIG_MAP "wso2apim-tokens"

enum mark_type {
	MARK_REVOKED, /* a token for APIs by its jti, or "<key id>.*": gateways are told */
	MARK_GRANT,   /* a sign-in with a password by its id: the last refresh token that was used,
			 or MARK_ENDED */
	MARK_TYPES,
};

enum {
	MARK_ENDED = INT32_MAX,
	MARKS_MAX_BYTES = 900 * 1000, /* Kubernetes stores up to 1 MiB; about 12,000 marks */
};

struct mark {
	const char *id;
	int64_t value;
	int64_t expires_s; /* 0: never */
};

/* All that have not expired when they were read, by id: struct mark *, until the handler returns.
 * NULL: they have to be read first; return at once. */
const struct vec *marks_all(struct txn *t, enum mark_type type);

/* *ret 0: there is no such mark. False: return at once. */
bool marks_get(struct txn *t, enum mark_type type, const char *id, int64_t *ret) MUST_CHECK;

/* Writes it in this transaction. False: return at once; the response is set if there is no room. */
bool marks_set(struct txn *t, enum mark_type type, struct mark mark) MUST_CHECK;

/* Whether a token of that jti is revoked: itself, or all of its key or secret. False: return at
 * once. */
bool marks_revoked(struct txn *t, const char *jti, bool *ret) MUST_CHECK;

#endif
