#include "portal/rest/page.h"

#include <stdint.h>
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"

enum {
	URL_MAX = 16 * 1024,
	NUMBER_MAX = INT32_MAX, /* the largest number that clients can parse */
};

static bool query_number_read(struct txn *t, const char *name, size_t otherwise, size_t *ret)
{
	const char *text = web_get(&t->request->query, name);
	char *end;
	long n;

	*ret = otherwise;
	if (str_empty(text))
		return true;
	n = strtol(text, &end, 10);
	if (*end || n < 0) {
		fault_reply(t, 400, "%s is \"%.50s\", expected a number of 0 or more", name, text);
		return false;
	}
	*ret = (size_t)(n < NUMBER_MAX ? n : NUMBER_MAX);
	return true;
}

bool page_read(struct txn *t, struct page *ret)
{
	if (!query_number_read(t, "limit", PAGE_DEFAULT, &ret->limit) ||
		!query_number_read(t, "offset", 0, &ret->offset))
		return false;
	if (ret->limit > PAGE_MAX)
		ret->limit = PAGE_MAX;
	return true;
}

bool page_has(const struct page *p, size_t i)
{
	return i >= p->offset && i - p->offset < p->limit;
}

/* Returns the URL of the current request with another offset. */
static const char *link_to(struct txn *t, const struct page *p, size_t offset)
{
	struct str url;

	str_init(&url, t->arena, URL_MAX);
	str_addf(&url, "%s?limit=%zu&offset=%zu", t->request->path, p->limit, offset);
	vec_foreach (const struct web_pair *, q, &t->request->query)
		if (!str_eq(q->name, "limit") && !str_eq(q->name, "offset")) {
			str_addc(&url, '&');
			percent_add_component(&url, q->name);
			str_addc(&url, '=');
			percent_add_component(&url, q->value);
		}
	return url.ptr;
}

void page_of_items(struct txn *t, const struct page *p, size_t total, struct json *list)
{
	const size_t end = p->offset + p->limit;
	const char *next = p->limit > 0 && end < total ? link_to(t, p, end) : "";
	const char *previous =
		p->offset > 0 ? link_to(t, p, p->offset > p->limit ? p->offset - p->limit : 0) : "";

	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena,
			"{'count':%l,'next':%s,'previous':%s,'list':%j,'pagination':"
			"{'offset':%l,'limit':%l,'total':%l,'next':%s,'previous':%s}}",
			(int64_t)json_len(list), next, previous, list, (int64_t)p->offset,
			(int64_t)p->limit, (int64_t)total, next, previous));
}

void page_of_all_items(struct txn *t, struct json *list)
{
	const struct page all = { 0, json_len(list) };

	page_of_items(t, &all, all.limit, list);
}
