/* Reads daily and monthly totals from the bus for transactions. Every replica can read them. */
#ifndef PORTAL_SERVER_TOTALS_READER_H
#define PORTAL_SERVER_TOTALS_READER_H

#include <stddef.h>

#include "portal/core/txn.h"

struct bus;

struct totals_reader {
	struct bus *bus;
	size_t readers; /* reports that are reading daily totals */
	size_t waiting; /* reports that wait for a reader to finish */
};

/* Returns the reader's operations, which must be called in a fiber. */
struct totals_ops totals_ops(struct totals_reader *x);

#endif
