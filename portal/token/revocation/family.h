/* The ids of tokens and API keys, and the marks that revoke them.
 *
 * The text before an id's first dot is its family. A client's families are numbered:
 *
 *   <client id>[-<number>]     the access tokens since they were last all revoked
 *   <client id>-[<number>]k    one API key, or several that an earlier release has issued
 *
 * A mark's id is a jti, or a wildcard "<prefix>.*". The wildcard of a whole family is a range: its
 * value is the number of consecutive families that it revokes. Adjacent ranges are merged, so a
 * rotation adds no mark.
 */
#ifndef PORTAL_TOKEN_REVOCATION_FAMILY_H
#define PORTAL_TOKEN_REVOCATION_FAMILY_H

#include <stdint.h>

#include "portal/core/application.h"
#include "portal/keys/marks.h"

struct family {
	char client[KEY_ID_CHARACTERS + 1];
	bool is_api_key;
	int64_t number; /* 0 if the text has none */
};

struct family family_of(const char *id);
const char *family_text(struct arena *a, struct family f);

/* Returns whether the families differ in their numbers at most. */
bool family_is_related(struct family x, struct family y);

bool mark_is_range(const struct mark *m);

/* Returns the mark that revokes n families, beginning with `first`. */
struct mark range_make(struct arena *a, struct family first, int64_t n, int64_t expires_s);

/* Returns the number that follows the last range of families related to f, or 0 if there is none.
 */
int64_t ranges_end(const struct marks *marks, struct family f);

/* Returns whether the marks revoke a jti, or everything that a wildcard matches. */
bool marks_revoke(const struct marks *marks, const char *id);

/* Adds a mark, and merges it with those that it overlaps or adjoins. */
void marks_merge(struct arena *a, struct marks *marks, struct mark added);

/* Returns the later of two expiry times, where 0 means never. */
int64_t expiry_later(int64_t x_s, int64_t y_s);

#endif
