/* Text in columns, as kubectl prints it. */
#ifndef CLI_APICTL_CLI_TABLE_H
#define CLI_APICTL_CLI_TABLE_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/base/vec.h"

struct arena;

struct table {
	size_t columns;
	size_t min_width; /* of a column, with the gap behind it */
	bool keeps_empty; /* prints "" as it is */
	struct vec cells; /* const char *, row after row */
};

/* Takes the next cell, left to right. NULL or "" prints as <none>, unless keeps_empty is set. */
void table_add(struct arena *a, struct table *t, const char *cell);

void table_print(const struct table *t, FILE *out);

/* A span of time in the one or two largest units that say enough: "47s", "5m30s", "3h", "12d". */
char *age_text(struct arena *a, int64_t seconds);

#endif
