/* Checks of values that the readers of settings share. Each reports what it refuses. */
#ifndef COMPILER_SETTING_VALUE_H
#define COMPILER_SETTING_VALUE_H

#include "compiler/openapi/reader.h"

/* An object with no other members than `known`, which ends with NULL. A misspelt member is an
 * error, because it might have protected something. An absent value is false without a report. */
bool value_is_object(struct reader *r, struct place p, const char *const *known);

/* A list of 1 to max entries. An absent value is false without a report. */
bool value_is_list(struct reader *r, struct place p, size_t max, const char *example);

bool value_flag(struct reader *r, struct place p);

/* Returns min after a report. */
uint32_t value_integer(struct reader *r, struct place p, uint32_t min, uint32_t max);

/* Reports "is VALUE, expected …". Returns false. */
bool value_refuse(struct reader *r, struct place p, const char *expected);

#endif
