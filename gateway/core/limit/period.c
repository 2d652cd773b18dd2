/* Computes the windows of rate limits, in UTC. A period is `units` times `unit_s` seconds. The
 * units WEEK_S, MONTH_S and YEAR_S stand for calendar weeks, months and years. */
#include "gateway/core/limit/period.h"

#include <time.h>

enum {
	HOUR_S = 3600,
	DAY_S = 86400,
	WEEK_S = 7 * DAY_S,
	MONTH_S = 30 * DAY_S,
	YEAR_S = 365 * DAY_S,
	/* Weeks begin on Monday, but 1970 began three days later, on a Thursday. */
	EPOCH_WEEKDAY_S = 3 * DAY_S,
	YEAR_MONTHS = 12,
	MAX_MONTHS = 1000000, /* keeps the fields of struct tm from overflowing */
};

int64_t period_months(const struct limit *l)
{
	if (l->unit_s == YEAR_S)
		return l->units * YEAR_MONTHS;
	return l->unit_s == MONTH_S ? l->units : 0;
}

int64_t period_end_s(const struct limit *l, int64_t now_s)
{
	const int64_t months = period_months(l);
	const int64_t offset_s = l->unit_s == WEEK_S ? EPOCH_WEEKDAY_S : 0;
	struct tm now;

	/* For a unit of fixed length, round down to the unit's start and add the period. */
	if (months == 0 || months > MAX_MONTHS || !gmtime_r(&(time_t){ now_s }, &now))
		return now_s - (now_s + offset_s) % l->unit_s + limit_window_s(l);
	return timegm(&(struct tm){ .tm_year = now.tm_year,
		.tm_mon = (l->unit_s == YEAR_S ? 0 : now.tm_mon) + (int)months,
		.tm_mday = 1 });
}

int64_t period_longest_s(const struct limit *l)
{
	/* A calendar month or year is at most one day longer than its nominal length. */
	return limit_window_s(l) + (period_months(l) > 0 ? l->units * DAY_S : 0);
}

int64_t period_largest_unit_s(const struct limit *l)
{
	static const int64_t units_s[] = { YEAR_S, MONTH_S, WEEK_S, DAY_S, HOUR_S };

	for (size_t i = 0; l->units > 1 && i < ARRAY_LEN(units_s); i++)
		if (limit_window_s(l) % units_s[i] == 0)
			return units_s[i];
	return l->unit_s;
}

bool period_is_fixed(const struct limit *l)
{
	return l->units == 1 && l->unit_s < WEEK_S;
}
