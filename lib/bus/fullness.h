/* Measures how full the streams are whose overflow loses data. */
#ifndef LIB_BUS_FULLNESS_H
#define LIB_BUS_FULLNESS_H

#include "lib/base/attr.h"

struct bus;
struct err;

/* Each member is a ratio from 0 to 1. */
struct bus_fullness {
	double events;
	double statistics;
	double bills;
	/* An estimate for the events that the portal has yet to add up, by their size or their age,
	 * whichever is nearer to its limit. It is 0 if no portal has ever added any. */
	double usage_events;
};

bool bus_fullness_read(struct bus *b, struct bus_fullness *ret, struct err *err) MUST_CHECK;

#endif
