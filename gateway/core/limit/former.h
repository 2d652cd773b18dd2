/* Continues the windows of quotas that an earlier release began under other keys. */
#ifndef GATEWAY_CORE_LIMIT_FORMER_H
#define GATEWAY_CORE_LIMIT_FORMER_H

#include "gateway/core/limit/levels.h"

/* A quota's window that an earlier release began keeps its key, under which old pods still count. A
 * pod uses the present key until it learns of that window, so those calls come off the limit. */
void former_continue(struct levels *l, int64_t now_s);

#endif
