/* The subscriptions and documents that an API key covers (ADR 161).
 *
 * A key's text names its documents, and cannot change. When a key is spared at the end of a
 * subscription, a "former item" replaces that subscription's id in long_key.subscriptions:
 *
 *   former-document:<id>    the id is that of the document, which no join changes
 *   former-import:<id>      the subscription was to an import that had joined no API
 *
 * From then on, the key covers whichever subscription its application has to that entry.
 */
#ifndef PORTAL_TOKEN_COVERAGE_H
#define PORTAL_TOKEN_COVERAGE_H

#include "portal/core/application.h"

#define FORMER_PREFIX "former-"
#define FORMER_DOCUMENT FORMER_PREFIX "document:"
#define FORMER_IMPORT FORMER_PREFIX "import:"

struct txn;

/* Returns the entry of a former item. Returns NULL for any other item, or if the entry is gone. */
const struct entry *former_item_entry(struct txn *t, const char *item);

/* Returns whether the key has a former item for the entry, which may be NULL. */
bool long_key_was_spared_at(const struct long_key *k, const struct entry *e);

/* Returns whether the key covers a subscription to the entry, which may be NULL. */
bool long_key_covers(const struct long_key *k, const struct subscription *s, const struct entry *e);

/* Returns the subscriptions (struct subscription *) that the key covers, in any state. */
struct vec long_key_subscriptions(
	struct txn *t, const struct application *app, const struct long_key *k);

/* Replaces a subscription to the entry with a former item. */
void long_key_spare(struct txn *t, const struct application *app, struct long_key *k,
	const struct subscription *s, const struct entry *e);

/* Returns whether a subscription, which may be NULL, replaces an ended one for the spared keys. */
bool subscription_resumes_keys(const struct subscription *s);

/* Works like applications_each, for those with a key that was spared at the entry's document. */
void applications_each_spared(struct txn *t, const struct entry *e, application_fn *fn, void *arg);

#endif
