/* Decides whether a call may fall through to a wider route, if its own path lacks the method. */
#ifndef COMPILER_GUARD_FALL_H
#define COMPILER_GUARD_FALL_H

#include "compiler/openapi/model.h"

/* Returns the methods (enum method) that `narrow` lacks, and that a route of `wide` has with guards
 * that are no weaker than any of `narrow`. Between two routes, GET also counts if both have
 * backends, and share none. If `narrow` is documented, the route must have `undocumented: true`. */
unsigned int route_fallback_methods(
	struct model *m, const struct model_path *narrow, const struct model_path *wide);

/* Returns whether some calls that match the template get to `path`, past all narrower paths.
 * `candidates` must have at least the model's paths that overlap the template. */
bool path_gets_calls(struct model *m, const struct vec *candidates, const struct model_path *path,
	const char *template, enum method method);

/* Returns whether op is the OPTIONS of a route that lists this method, and so takes it from the
 * path whatever their guards. Documents rarely declare OPTIONS. */
bool route_claims_options(const struct model_operation *op, const struct model_path *documented);

/* Returns whether the guards of `narrow` allow `wide`, an operation of a route, to take calls that
 * may be meant for that path. */
bool call_may_fall(
	struct model *m, const struct model_operation *wide, const struct model_path *narrow);

#endif
