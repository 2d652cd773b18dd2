/* The rules of `toolkit diff` for the settings of setting/traffic.h. */
#ifndef COMPILER_DIFF_TRAFFIC_H
#define COMPILER_DIFF_TRAFFIC_H

#include "compiler/diff/parts.h"

void diff_traffic(struct diff *d, const struct model *old, struct model *fresh);
void diff_body_size(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

#endif
