/* The revoked tokens and API keys of each application (ADR 161). A revocation never needs room,
 * and affects no other client. family.h describes the ids.
 *
 * The functions return false or NULL if the handler must return (see txn.h).
 */
#ifndef PORTAL_TOKEN_REVOCATION_DENYLIST_H
#define PORTAL_TOKEN_REVOCATION_DENYLIST_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

enum {
	/* A client that revokes more unexpired tokens than this loses all of its tokens. */
	DENYLIST_MAX_TOKENS = 200,
	/* The allowance of an owner who takes too much of a nearly full live list. */
	DENYLIST_MIN_TOKENS = 10,
	/* The deleted applications that stay marked after all their known credentials have expired.
	 */
	DENYLIST_MAX_DELETED = 5000,
};

/* Sets *ret to whether a jti of the application, or all that a wildcard matches, is revoked. */
bool denylist_has(
	struct txn *t, const struct application *app, const char *id, bool *ret) MUST_CHECK;

/* Revokes a jti or a wildcard until expires_s. */
bool denylist_add(
	struct txn *t, const struct application *app, const char *id, int64_t expires_s) MUST_CHECK;

/* Revokes API keys (struct long_key *) that the caller has just removed from app->long_keys. */
bool denylist_add_keys(
	struct txn *t, const struct application *app, const struct vec *keys) MUST_CHECK;

/* Returns the family for a new API key. The application must have been read with txn_get. */
const char *denylist_next_key_family(
	struct txn *t, const struct application *app, enum key_type type);

/* Marks an application as deleted, which also revokes the keys that a restore has made it forget.
 * The mark applies only while the application is absent, because a restore may bring it back. */
bool denylist_add_application(struct txn *t, const struct application *app) MUST_CHECK;

/* The background task that deletes the ConfigMaps of deleted applications, once all their marks
 * have expired, except DENYLIST_MAX_DELETED of them. It needs complete caches. */
void denylist_sweep(struct txn *t);

#endif
