/* Runs each attempt as a Job: builders kaniko and append. */
#ifndef BUILDER_SVC_KANIKO_KANIKO_H
#define BUILDER_SVC_KANIKO_KANIKO_H

#include "builder-svc/build/builder.h"

extern const struct builder kaniko_builder;

#endif
