/* Tokens that are refused although nothing else is wrong with them, a blocked API, and plans.
 *
 * Two texts with one entry per line; blank lines and those that begin with "#" are skipped.
 *
 * - The user's list: each line is the `jti` of a token.
 * - The live state of the portal: besides,
 *
 *     <key id>.*                       every token of that key; its jti is "<key id>.…"
 *     <key id>.<secret>.*              those of one secret: "<key id>.<secret>.<random>"
 *     api:<namespace>/<API> blocked    calls of that API are refused
 *     api:<namespace>/<API> deprecated <since> <sunset> <base path>
 *                                      its responses have headers; Unix times, sunset 0: none
 *     hash:<of a subscription> <plan>  replaces the plan that its tokens and API keys name
 *     hash:<of a binding> all|sandbox  those credentials for an import open the API that it joined
 *     hash:<of an application> suspended
 *                                      the reason why other lines revoke all its keys
 *
 *   A revoked_alias can replace "<namespace>/<API>" and the base path.
 *   Other lines of more than one word are skipped: a newer portal may write them.
 *
 * Pure: the caller reads the text again when it changes. A look-up does not depend on the number of
 * entries. A token without an id cannot be revoked.
 */
#ifndef GATEWAY_CORE_AUTH_REVOKED_H
#define GATEWAY_CORE_AUTH_REVOKED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct arena;
struct revoked;

/* The ETag of a live list with bindings contains this text. */
#define REVOKED_ETAG_BINDINGS "bindings-"

/* The gateway stores the list of an earlier portal with this first line. */
#define REVOKED_WITHOUT_BINDINGS "portal:bindings unknown"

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

/* The first word of a line about an application's subscription, or with three empty texts about the
 * application. id begins with one of its client ids; NULL if it does not. */
const char *revoked_hash(
	struct arena *a, const char *id, const char *api, const char *title, const char *version);

/* id: as above. NULL: the subscription's plan has never changed. */
const char *revoked_plan(const struct revoked *r, struct arena *a, const char *id,
	const char *title, const char *version);
bool revoked_is_suspended(const struct revoked *r, struct arena *a, const char *id);

/* Works like revoked_hash, for the binding of a subscription to the API that its import joined. */
const char *revoked_binding_hash(
	struct arena *a, const char *id, const char *api, const char *title, const char *version);

/* Returns whether a credential that names no gateway is bound to this API. A portal without
 * bindings matches imports by title alone, so its credentials are bound until it is upgraded. */
bool revoked_is_bound(const struct revoked *r, struct arena *a, const char *id, const char *title,
	const char *version);

struct revoked_alias {
	char text[26];
};

/* Returns a hash that stands for an API's base path, or for the API if base_path is "". */
struct revoked_alias revoked_alias(const char *api, const char *base_path);

struct deprecation {
	const char *base_path;
	int64_t since_s;
	int64_t sunset_s; /* 0: none */
};

/* Of the document with this base path; NULL: it is not deprecated. */
const struct deprecation *revoked_deprecation(const struct revoked *r, const char *base_path);

#endif
