/* The format of the portal's live list, which the portal writes and gateways read (ADR 161).
 *
 * The list has one entry on each line, in any order. Readers skip blank lines, comments ("#"), and
 * unknown lines of several words. The list can have these lines:
 *
 *   <jti>                              a revoked token or API key
 *   <prefix>.*                         revokes every jti that begins with "<prefix>."
 *   api:<API> blocked                  <API> is "<namespace>/<name>", or its revoked_alias
 *   api:<API> deprecated <since> <sunset> <base path or its alias>
 *                                      Unix times; a sunset of 0 means that there is none
 *   hash:<subscription> <plan>         replaces the plan that tokens and API keys name
 *   hash:<binding> all|sandbox         those credentials for an import open the API that it joined
 *   hash:<application> suspended       refuses all its credentials
 *   client:<live_id_hash> <state>      a client with revocations; client.h describes the state
 *   document:<alias> <key> served|blocked [<name>]...
 *                                      the document at a base path. Lines about its subscriptions
 *                                      use the key. Credentials may call it by any of the names
 *   block:<subscription> all|production|keys
 *                                      those credentials are refused at this document only
 *
 * Anybody can read the list, so it has hashes in place of client ids and of documents' names.
 */
#ifndef GATEWAY_CORE_AUTH_LIVE_FORMAT_H
#define GATEWAY_CORE_AUTH_LIVE_FORMAT_H

#include <stdint.h>

#include "lib/base/span.h"

struct arena;

/* Follows the path of PORTAL_LIVE_URL. The version is in the path, because readers would skip the
 * unknown lines of a later format. */
#define LIVE_V2_SUFFIX "/v2"

/* A JWT of the portal has this claim if it leaves out blocked subscriptions. It lists the keys of
 * their documents. */
#define LIVE_BLOCKED_CLAIM "blockedAPIs"

enum {
	LIVE_MAX_BYTES = 16 * 1024 * 1024, /* the longest body that gateways accept */
	/* From this size on, the portal refuses new things. The rest is reserved for lines that
	 * take access away. */
	LIVE_FULL_BYTES = LIVE_MAX_BYTES / 2,
	LIVE_HEADER_BYTES = 64 * 1024, /* room for a response's headers and chunk sizes */
	LIVE_HASH_DIGITS = 16,
};

struct live_hash {
	char text[LIVE_HASH_DIGITS + 1];
};

/* Hashes a client id, or a jti or prefix that begins with one. The result is empty for any other
 * text. */
struct live_hash live_id_hash(struct span id);

/* Hashes a live_document_name, or a document's id to make its key. */
struct live_hash live_name_hash(const char *api, const char *name);

/* Returns the short hash by which the portal stores a document's title and version. */
char *live_document_name(struct arena *a, const char *title, const char *version);

struct revoked_alias {
	char text[26];
};

/* Returns a hash that stands for an API's base path, or for the API if base_path is "". */
struct revoked_alias revoked_alias(const char *api, const char *base_path);

enum live_subscription_line {
	LIVE_PLAN,
	LIVE_BINDING,
	LIVE_BLOCK,
};

/* Returns the first word of a line about a subscription to the document with that key. Returns NULL
 * unless `id` begins with one of the application's client ids. */
const char *live_subscription_hash(struct arena *a, enum live_subscription_line kind,
	const char *id, const char *api, const char *key);

/* Returns the first word of a line about the whole application, or NULL in the same case. */
const char *live_application_hash(struct arena *a, const char *id);

/* Removes the first word and the blanks after it from *rest, and returns that word. */
struct span live_next_word(struct span *rest);

/* Returns whether one of the words is the hash, directly after the given prefix. */
bool live_words_have(struct span words, const char *prefix, struct live_hash hash);

/* Parses a time or a counter. Returns false unless the text has 1 to 12 digits. */
bool live_number_parse(struct span text, int64_t *ret);

#endif
