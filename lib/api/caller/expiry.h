/* The expiry of a consumer's keys.
 *
 * A Security's file stores it among the consumer's claims, so that a gateway which does not know it
 * still loads the file, and gets later revocations. Gateways refuse expired keys by their own
 * clock. The keys also move out of keySha256 when they expire, so that every gateway refuses them.
 */
#ifndef LIB_API_CALLER_EXPIRY_H
#define LIB_API_CALLER_EXPIRY_H

#include <stdint.h>

#include "lib/api/caller/admission.h"
#include "lib/base/attr.h"

struct arena;
struct json;

/* Parses a time (RFC 3339), or a date, which ends at the next midnight in UTC. */
bool expiry_parse(struct arena *a, const char *text, int64_t *ret_s) MUST_CHECK;

bool expiry_is_date(const char *text);

/* Returns whether the time is spelt as kustomize rewrites a date without quotes. That time is the
 * start of the day, whereas the date includes the day. */
bool expiry_is_ambiguous(const char *text);

/* Returns when the keys of a decoded consumer expire, or INT64_MAX if they never do. */
int64_t expiry_of(const struct json *consumer);

/* Returns the decoded consumers, which may be NULL, with the expired keys moved. */
const struct json *expiry_apply(struct arena *a, const struct json *consumers, int64_t now_s);

#endif
