/* Reads two lists, and looks things up in them:
 *
 * - The user's list has the `jti` of a revoked token on each line. Blank lines and those that begin
 *   with "#" are skipped.
 * - The portal's live list, in either version, is described in live/format.h.
 *
 * Pure: the caller reads the text again when it changes. A look-up does not depend on the number of
 * entries. A token without an id cannot be revoked.
 */
#ifndef GATEWAY_CORE_AUTH_REVOKED_H
#define GATEWAY_CORE_AUTH_REVOKED_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/auth/live/format.h"

struct arena;
struct revoked;

enum {
	REVOKED_MAX_BYTES = 16 * 1024 * 1024
};

/* Both keep pointers into text. api is the "<namespace>/<API>" of this gateway; NULL: not known. */
struct revoked *revoked_read(struct arena *a, const char *text, size_t n);
struct revoked *revoked_read_live(struct arena *a, const char *text, size_t n, const char *api);

/* Returns a list as the gateway of `api` sees it, without parsing it again. The result points into
 * `list`, which was read without an API. */
struct revoked *revoked_for_api(struct arena *a, const struct revoked *list, const char *api);

/* r NULL: nothing is revoked or blocked. */
bool revoked_has(const struct revoked *r, const char *id); /* the token, or its key */
bool revoked_has_key(const struct revoked *r, const char *key_id);
bool revoked_blocks_api(const struct revoked *r);
size_t revoked_count(const struct revoked *r); /* tokens and keys */

enum live_status {
	LIVE_VALID,
	LIVE_REVOKED,
	LIVE_SUSPENDED,
};

/* Judges a credential by all lines that can revoke it. */
enum live_status revoked_judge(const struct revoked *r, struct arena *a, const char *jti);

struct live_document {
	struct live_hash key; /* empty if the list has no line for the document */
	bool is_blocked;      /* by itself, or with its whole API */
	struct span names;    /* words of live_name_hash; they point into the list */
};

struct live_document revoked_document(const struct revoked *r, const char *base_path);

/* In the following functions, `id` begins with a client id, and `key` is that of a
 * live_document. */

/* Returns the subscription's plan, or NULL if it has never changed. */
const char *revoked_plan(const struct revoked *r, struct arena *a, const char *id, const char *key);
bool revoked_is_suspended(const struct revoked *r, struct arena *a, const char *id);

enum live_block {
	LIVE_BLOCKS_NOTHING,
	LIVE_BLOCKS_API_KEYS,
	LIVE_BLOCKS_CLIENT,
};

/* Returns which of the client's credentials the document with that key refuses. */
enum live_block revoked_subscription_block(
	const struct revoked *r, struct arena *a, const char *id, const char *key);

/* Returns whether a credential that names no gateway is bound to this API. */
bool revoked_is_bound(const struct revoked *r, struct arena *a, const char *id, const char *key);

struct deprecation {
	const char *base_path;
	int64_t since_s;
	int64_t sunset_s; /* 0: none */
};

/* Of the document with this base path; NULL: it is not deprecated. */
const struct deprecation *revoked_deprecation(const struct revoked *r, const char *base_path);

#endif
