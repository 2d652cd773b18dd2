/* Describes single settings of an operation. The rows of compiler/extension.c name these functions.
 */
#ifndef COMPILER_EXPLAIN_SETTINGS_H
#define COMPILER_EXPLAIN_SETTINGS_H

#include "compiler/explain/writer.h"

/* Adds a line for each part of a setting's merged value. This is the default of a row. */
void describe_value(const struct line_writer *w, const struct setting_row *row);

/* Adds nothing, for a setting that the lines about the route, access or backends show. */
void describe_elsewhere(const struct line_writer *w, const struct setting_row *row);

/* Adds the API's value and the operation's, for a setting of which both apply. */
void describe_both_levels(const struct line_writer *w, const struct setting_row *row);

/* Adds the operation's value or else the API's, for a setting that a rule replaces as a whole. */
void describe_nearest_level(const struct line_writer *w, const struct setting_row *row);

/* The rows of single settings name these functions. */
void describe_timeout(const struct line_writer *w, const struct setting_row *row);
void describe_retries(const struct line_writer *w, const struct setting_row *row);
void describe_retry_on(const struct line_writer *w, const struct setting_row *row);
void describe_cache(const struct line_writer *w, const struct setting_row *row);
void describe_headers(const struct line_writer *w, const struct setting_row *row);
void describe_breaker(const struct line_writer *w, const struct setting_row *row);
void describe_sign_in(const struct line_writer *w, const struct setting_row *row);
void describe_authorization(const struct line_writer *w, const struct setting_row *row);
void describe_validation(const struct line_writer *w, const struct setting_row *row);
void describe_forward_token(const struct line_writer *w, const struct setting_row *row);
void describe_limits(const struct line_writer *w, const struct setting_row *row);
const char *describe_limit(const struct line_writer *w, const char *name);

#endif
