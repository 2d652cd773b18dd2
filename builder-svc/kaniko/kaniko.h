/* Builds images in Kubernetes Jobs. It implements the settings `builder: kaniko` and `builder:
 * append`. */
#ifndef BUILDER_SVC_KANIKO_KANIKO_H
#define BUILDER_SVC_KANIKO_KANIKO_H

#include "builder-svc/build/builder.h"

extern const struct builder kaniko_builder;

#endif
