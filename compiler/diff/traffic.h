/* The rules of `toolkit diff` that rows of the table of settings name. */
#ifndef COMPILER_DIFF_TRAFFIC_H
#define COMPILER_DIFF_TRAFFIC_H

#include "compiler/diff/parts.h"

void diff_source_ranges(struct diff *d);
void diff_error_format(struct diff *d);
void diff_compression(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);
void diff_backends(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);
void diff_body_size(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

#endif
