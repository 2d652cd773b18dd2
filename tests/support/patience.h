/* The deadline of all waits, as in tests/poll.sh. */
#ifndef TESTS_SUPPORT_PATIENCE_H
#define TESTS_SUPPORT_PATIENCE_H

#include <stdlib.h>

#define PATIENCE_MS patience_ms()

static inline int patience_ms(void)
{
	const char *scale = getenv("PATIENCE_SCALE");

	return 120 * 1000 * (scale && *scale ? (int)strtol(scale, NULL, 10) : 1);
}

#endif
