/* Helpers that validate the value of a setting, and report an error if it is invalid. A `struct
 * place` is a value together with its path in the document. */
#ifndef COMPILER_SETTING_VALUE_H
#define COMPILER_SETTING_VALUE_H

#include "compiler/openapi/reader.h"

/* Checks for an object, and reports members that are not in the NULL-terminated list `known`. A
 * misspelt member is an error, because it might have protected something. Returns false without a
 * report if the value is absent. */
bool value_is_object(struct reader *r, struct place p, const char *const *known);

/* Checks for a list of 1 to max entries. Returns false without a report if the value is absent. */
bool value_is_list(struct reader *r, struct place p, size_t max, const char *example);

bool value_flag(struct reader *r, struct place p);

/* Reads an integer in the range, or reports an error and returns min. */
uint32_t value_integer(struct reader *r, struct place p, uint32_t min, uint32_t max);

/* Warns if a header's value has a variable of nginx, such as $host, which is sent as text. */
void value_check_variables(struct reader *r, struct place p);

/* Warns in the same way of a placeholder of Caddy, such as {remote_host}. */
void value_check_placeholders(struct reader *r, struct place p);

/* Reports "is VALUE, expected …". Returns false. */
bool value_refuse(struct reader *r, struct place p, const char *expected);

#endif
