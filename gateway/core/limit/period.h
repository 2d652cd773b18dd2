/* Where the windows of a limit end, in UTC.
 *
 * A contract has a unit as seconds. A unit of 7, 30 or 365 days stands for the calendar's week,
 * month or year; a period of 30 days is 30 units of one day. Gateways up to 0.2.0 took these
 * seconds literally, so a running window of such a limit may end on any day.
 */
#ifndef GATEWAY_CORE_LIMIT_PERIOD_H
#define GATEWAY_CORE_LIMIT_PERIOD_H

#include "gateway/core/contract/limits.h"

/* The length of a period of months or years; 0 for other units. */
int64_t period_months(const struct limit *l);

/* Of a window that begins with the unit of now_s. */
int64_t period_end_s(const struct limit *l, int64_t now_s);

/* No window is longer. */
int64_t period_longest_s(const struct limit *l);

/* Every running window ends at period_end_s. Otherwise its counter has the end. */
bool period_is_fixed(const struct limit *l);

#endif
