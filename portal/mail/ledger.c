#include "portal/mail/ledger.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

enum {
	MAX_WARNINGS_BYTES = 720 * 1000, /* 30,000 lines */
};

static struct json *entry_parse(struct arena *a, const char *text)
{
	struct err ignored;
	struct json *v = text ? json_parse(a, text, strlen(text), &ignored) : NULL;

	return json_is_object(v) ? v : json_object(a);
}

bool ledger_open(struct txn *t, struct ledger *ret)
{
	const struct json *data;
	bool is_today;
	char *lines;

	*ret = (struct ledger){ .t = t };
	if (!txn_get(t, (struct ref){ KIND_CONFIG_MAP, t->portal->ns, MAIL_LEDGER }, &ret->object))
		return false;
	data = json_get(ret->object, "data");
	is_today = str_eq(json_get_str(data, "day"), clock_date(t->arena, t->now_s));
	ret->counts = entry_parse(t->arena, is_today ? json_get_str(data, "counts") : NULL);
	ret->deprecations = entry_parse(t->arena, json_get_str(data, "deprecations"));
	lines = arena_dup(t->arena, json_get_str(data, "warnings"));
	str_init(&ret->warnings, t->arena, MAX_WARNINGS_BYTES);
	for (const char *line; (line = strsep(&lines, "\n"));)
		if (strtoll(line, NULL, 10) > t->now_s)
			str_addf(&ret->warnings, "%s\n", line);
	return true;
}

/* Increments one of today's counters, or returns false if it has reached max. */
static bool count_take(struct ledger *l, const char *key, int64_t max)
{
	const int64_t n = json_get_int(l->counts, key, 0);

	if (n >= max)
		return false;
	json_set_int(l->t->arena, l->counts, key, n + 1);
	l->is_changed = true;
	return true;
}

bool ledger_take_request(struct ledger *l, const char *user)
{
	return json_get_int(l->counts, "requests", 0) < LEDGER_MAX_REQUESTS &&
	       count_take(l, arena_printf(l->t->arena, "user %s", user),
		       LEDGER_MAX_ACCOUNT_REQUESTS) &&
	       count_take(l, "requests", LEDGER_MAX_REQUESTS);
}

bool ledger_take_deprecation(struct ledger *l, const char *api, const char *terms)
{
	if (str_eq(json_get_str(l->deprecations, api), terms) ||
		!count_take(l, arena_printf(l->t->arena, "api %s", api), LEDGER_MAX_API_NOTICES))
		return false;
	json_set_str(l->t->arena, l->deprecations, api, terms);
	return true;
}

/* Records a warning as the line "<until_s> <hash of the id>", unless that hash is already
 * present. */
bool ledger_take_warning(struct ledger *l, const char *id, int64_t until_s)
{
	const char *hash =
		arena_printf(l->t->arena, " %.12s\n", sha256_hex(l->t->arena, id, strlen(id)));

	if (strstr(l->warnings.ptr, hash))
		return false;
	str_addf(&l->warnings, "%lld%s", (long long)until_s, hash);
	l->is_changed = true;
	return !l->warnings.overflow;
}

void ledger_write(const struct ledger *l)
{
	struct txn *t = l->t;
	struct arena *a = t->arena;
	struct json *deprecations_in_catalog = json_object(a);

	if (!l->is_changed)
		return;
	json_foreach (terms, l->deprecations)
		if (catalog_by_id(t->portal->catalog, json_key(terms)))
			json_set_str(a, deprecations_in_catalog, json_key(terms), json_str(terms));
	txn_put_config_map(t, l->object, MAIL_LEDGER,
		json_format(a, "{'day':%s,'counts':%s,'deprecations':%s,'warnings':%s}",
			clock_date(a, t->now_s), json_text(a, l->counts),
			json_text(a, deprecations_in_catalog), l->warnings.ptr));
}
