/* Computes when the counting window of a rate limit ends, in UTC.
 *
 * A limit's period is `units` times `unit_s` seconds. Three values of unit_s follow the calendar: 7
 * days mean a week from Monday, 30 days a month, and 365 days a year. A period of exactly 30 days
 * is therefore written as 30 units of one day.
 *
 * Gateways up to 0.2.0 did not follow the calendar, so a window that one of them started may end on
 * any day.
 */
#ifndef GATEWAY_CORE_LIMIT_PERIOD_H
#define GATEWAY_CORE_LIMIT_PERIOD_H

#include "gateway/core/contract/limits.h"

/* Returns the period's length in months, or 0 if its unit is neither months nor years. */
int64_t period_months(const struct limit *l);

/* Returns the end of a window that is opened at now_s. The start is rounded down to the unit: a
 * window of 2 hours that is opened at 10:20 ends at 12:00. */
int64_t period_end_s(const struct limit *l, int64_t now_s);

/* Returns an upper bound for the length of a window. */
int64_t period_longest_s(const struct limit *l);

/* Returns whether period_end_s always gives the end of the current window. Otherwise the end
 * depends on when the window was opened, and must be read from the counter. */
bool period_is_fixed(const struct limit *l);

/* Returns the largest unit, from an hour to a year, that divides the period evenly: a day for 24
 * hours, or a month for 30 days. Returns l->unit_s if there is none, or if the period is a single
 * unit. */
int64_t period_largest_unit_s(const struct limit *l);

#endif
