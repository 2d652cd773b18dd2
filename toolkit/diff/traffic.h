/* The rules of `toolkit diff` for the settings of setting/traffic.h. */
#ifndef TOOLKIT_DIFF_TRAFFIC_H
#define TOOLKIT_DIFF_TRAFFIC_H

#include "toolkit/diff/parts.h"

void diff_traffic(struct diff *d, const struct model *old, struct model *fresh);
void diff_body_size(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

#endif
