/* The builder without a Job: builder-svc adds the documents to the runtime image itself.
 *
 * An attempt lasts for one reconcile. observe.c pushes, and `start` records the outcome. So the
 * phase is always NONE, and an attempt that was interrupted leaves nothing to clean up.
 */
#ifndef BUILDER_SVC_DIRECT_DIRECT_H
#define BUILDER_SVC_DIRECT_DIRECT_H

#include "builder-svc/build/builder.h"

extern const struct builder direct_builder;

#endif
