/* The builder that runs each attempt as a Kaniko Job. */
#ifndef BUILDER_SVC_KANIKO_KANIKO_H
#define BUILDER_SVC_KANIKO_KANIKO_H

#include "builder-svc/build/builder.h"

extern const struct builder kaniko_builder;

#endif
