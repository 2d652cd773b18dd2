/* Decides whether a route without `methods` forwards an application's own methods.
 *
 * The gateway judges a call by its path, but WebDAV's MOVE, COPY and Depth also reach other paths.
 * So a route forwards such methods unlisted only if its backend has no guard that it lacks. */
#ifndef COMPILER_ROUTE_UNLISTED_H
#define COMPILER_ROUTE_UNLISTED_H

#include "compiler/openapi/model.h"

/* Sets needs_listing in the operations of a complete model, and others_are_like in its paths. */
void unlisted_methods_decide(struct model *m);

#endif
