/* The download of a month's bill. It is read and sent one shard at a time. */
#include "portal/usage/bill.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/people/binding.h"
#include "portal/site/handlers.h"
#include "portal/usage/month.h"

struct download {
	struct txn *t;
	const char *month;
	bool is_csv;
	struct vec marks; /* const char *: the month's marks when the download began */
	int shard;	  /* the next one to be sent */
	size_t n_rows;	  /* sent so far */
};

bool site_month_check(struct txn *t, const char *month)
{
	int64_t start_s;

	if (clock_parse(arena_printf(t->arena, "%s-01", month), &start_s) &&
		str_eq(month, month_of(t->arena, start_s)) && start_s <= t->now_s)
		return true;
	fault_reply(t, 400, "the month is \"%.50s\": use %s or an earlier one", month,
		month_of(t->arena, t->now_s));
	return false;
}

/* Reads at once, because the handler has returned and cannot run again. */
static bool records_read(
	const struct download *d, struct arena *a, const char *filter, struct vec *ret)
{
	struct txn_totals wanted = { .filter = filter };

	d->t->usage->read(d->t->usage->self, a, &wanted);
	*ret = wanted.texts;
	return !wanted.failure;
}

static void head_add(const struct download *d, struct str *out)
{
	const struct json *notes = bill_notes(out->arena, &d->marks, true);

	if (d->is_csv)
		bill_csv_add_head(out, d->month, notes);
	else
		str_addf(out, "{\"month\":\"%s\",\"missing\":%s,\"rows\":[", d->month,
			json_text(out->arena, notes));
}

static void rows_add(struct download *d, const struct vec *totals, struct str *out)
{
	struct arena *a = out->arena;
	const struct vec rows = bill_rows(a, totals);
	const char *owner = NULL;
	const char *email = NULL;

	vec_foreach (struct json *, row, &rows) {
		if (!caller_publishes(&d->t->caller, json_get_str(row, "gateway")))
			continue;
		const bool is_of_portal = str_eq(json_get_str(row, "kind"), BILL_PORTAL);

		if (is_of_portal && !str_eq(owner, json_get_str(row, "owner"))) {
			owner = json_get_str(row, "owner");
			email = binding_watched(d->t, a, owner).email;
		}
		json_set_str(a, row, "email", is_of_portal ? email : NULL);
		if (d->is_csv)
			bill_csv_add_row(out, d->month, row);
		else
			str_addf(out, "%s%s", d->n_rows > 0 ? "," : "", json_text(a, row));
		d->n_rows++;
	}
}

static enum web_part download_next(void *self, struct str *out)
{
	struct download *d = self;
	struct arena *a = out->arena;
	struct vec records;

	if (d->shard == 0)
		head_add(d, out);
	if (!records_read(d, a, month_shard_filter(a, d->month, d->shard), &records))
		return WEB_PART_FAILED;
	rows_add(d, &records, out);
	if (++d->shard < MONTH_SHARDS)
		return WEB_PART_MORE;
	/* If marks have gone, the month was deleted during the download. */
	if (!records_read(d, a, month_marks_filter(a, d->month), &records) ||
		records.n < d->marks.n)
		return WEB_PART_FAILED;
	if (!d->is_csv)
		str_add(out, "]}");
	return WEB_PART_LAST;
}

void site_month(struct txn *t)
{
	const char *name = t->params[0];
	struct download *d = arena_alloc(t->arena, sizeof(*d));
	const struct vec *marks;

	d->t = t;
	d->is_csv = str_ends(name, ".csv");
	d->month = arena_dupn(t->arena, name, strlen(name) - (d->is_csv ? strlen(".csv") : 0));
	if (!site_month_check(t, d->month))
		return;
	marks = txn_totals(t, month_marks_filter(t->arena, d->month), 0);
	if (t->totals.failure)
		fault_reply(t, 503, "%s", t->totals.failure);
	if (!marks)
		return;
	d->marks = *marks;
	t->response.status = 200;
	t->response.type = d->is_csv ? "text/csv; charset=utf-8" : NULL;
	t->response.parts = (struct web_parts){ d, download_next };
}
