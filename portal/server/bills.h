/* Maintains the stream BILLS: its marks, its room, and the migration into it (ADR 163). Only the
 * replica that aggregates usage calls these functions. */
#ifndef PORTAL_SERVER_BILLS_H
#define PORTAL_SERVER_BILLS_H

#include <stdint.h>

#include "lib/base/attr.h"

struct bus;
struct err;

/* Stores a mark (portal/usage/month.h), unless the month has got the same one today. */
bool bills_mark(struct bus *b, const char *month, const char *mark, int64_t now_s,
	struct err *err) MUST_CHECK;

/* Deletes the months before open_month, oldest first, while the stream is full. Sets *ret_has_room
 * to whether new totals fit. Even if they do not, a reserve lets the stored totals grow. */
bool bills_make_room(
	struct bus *b, const char *open_month, bool *ret_has_room, struct err *err) MUST_CHECK;

/* Copies the next batch of an earlier release's monthly totals, which follow the sequence number
 * *after in TOTALS. Advances *after, and sets *ret_more if further totals follow. */
bool bills_migrate(struct bus *b, int64_t *after, bool *ret_more, struct err *err) MUST_CHECK;

#endif
