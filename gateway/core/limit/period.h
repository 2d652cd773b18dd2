/* Computes when the windows of a limit end, in UTC.
 *
 * A contract stores a unit in seconds. A unit of 7, 30 or 365 days stands for the calendar's week,
 * month or year; a period of 30 days is 30 units of one day. Gateways up to 0.2.0 took these
 * seconds literally, so a running window of such a limit may end on any day.
 */
#ifndef GATEWAY_CORE_LIMIT_PERIOD_H
#define GATEWAY_CORE_LIMIT_PERIOD_H

#include "gateway/core/contract/limits.h"

/* Returns the period's length in months, or 0 if its unit is neither months nor years. */
int64_t period_months(const struct limit *l);

/* Returns the end of a window that begins with the unit (minute, day, …) that contains now_s. */
int64_t period_end_s(const struct limit *l, int64_t now_s);

/* Returns an upper bound for the length of a window. */
int64_t period_longest_s(const struct limit *l);

/* Returns whether the end of the current window follows from the clock alone, as period_end_s. If
 * not, it must be read from the counter. */
bool period_is_fixed(const struct limit *l);

/* Returns the longest unit in which the period's seconds can be written: a month for 30 days, or a
 * day for 24 hours. Units below an hour are not considered, because quotas alone are stored. */
int64_t period_largest_unit_s(const struct limit *l);

#endif
