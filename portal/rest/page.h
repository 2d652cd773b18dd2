/* Paginated responses of the form {count, list, pagination}.
 *
 * `count` is the size of this page, because clients request further pages until it is 0.
 */
#ifndef PORTAL_REST_PAGE_H
#define PORTAL_REST_PAGE_H

#include <stddef.h>

#include "lib/base/attr.h"

struct json;
struct txn;

enum {
	PAGE_DEFAULT = 25,
	PAGE_MAX = 1000, /* a larger limit is reduced to this */
};

struct page {
	size_t offset;
	size_t limit;
};

/* Reads the query parameters limit and offset. Sets an error response and returns false if one is
 * invalid. */
bool page_read(struct txn *t, struct page *ret) MUST_CHECK;

bool page_has(const struct page *p, size_t i);

/* Responds with one page. `list` has its items, and `total` counts the items of all pages. */
void page_of_items(struct txn *t, const struct page *p, size_t total, struct json *list);

/* Responds with the whole list as a single page. */
void page_of_all_items(struct txn *t, struct json *list);

#endif
