/* Stands in for the bus and the web server in the tests of handlers that read totals. */
#ifndef TESTS_UNIT_PORTAL_STORED_H
#define TESTS_UNIT_PORTAL_STORED_H

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"

/* Answers a query for monthly totals. `bills` maps their subjects to their texts. */
static inline void stored_bills_read(
	const struct json *bills, struct arena *a, struct txn_totals *wanted)
{
	for (char *rest = arena_dup(a, wanted->filter); rest;) {
		const char *filter = strsep(&rest, " ");

		json_foreach (record, bills)
			if (strncmp(json_key(record), filter, strcspn(filter, ">")) == 0)
				vec_add(a, &wanted->texts, arena_dup(a, json_str(record)));
	}
}

/* Joins the parts of a response into its body. An aborted response gets the status 0. */
static inline void response_join(struct arena *a, struct web_response *r)
{
	enum web_part result = WEB_PART_MORE;
	struct str body;

	if (!r->parts.next)
		return;
	str_init(&body, a, JSON_MAX_TEXT);
	while (result == WEB_PART_MORE) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct str part;

		str_init(&part, scratch, JSON_MAX_TEXT);
		result = r->parts.next(r->parts.self, &part);
		str_add(&body, part.ptr);
	}
	web_reply_text(r, result == WEB_PART_LAST ? r->status : 0, r->type, body.ptr);
}

#endif
