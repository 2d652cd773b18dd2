/* Guards against backends that interpret a path differently from the gateway (ADR 97):
 *
 * - Express and ASP.NET Core ignore letter case.
 * - Rails and older Spring drop a suffix, such as ".json".
 * - FastAPI decodes "%2f" before it splits. Only an API that allows "%2f" forwards it.
 * - Go and FastAPI treat a trailing slash as significant.
 * - Servlets drop ";…". In a document, only a parameter of style matrix may have it.
 *
 * A request is refused if such an interpretation leads to an operation with stricter rules.
 *
 * The rest that a route's "*" matches may also contain ";", "//" and "%5c". Backends read these in
 * too many ways to list, so the path is cut at the first of them, and what follows may be anything.
 */
#ifndef GATEWAY_CORE_HTTP_READING_H
#define GATEWAY_CORE_HTTP_READING_H

#include "gateway/core/http/route.h"

/* The part of a path that backends read in different ways. */
enum ambiguity {
	AMBIGUITY_NONE,
	AMBIGUITY_SEMICOLON,
	AMBIGUITY_EMPTY_SEGMENT,
	AMBIGUITY_BACKSLASH,
	AMBIGUITY_ENCODED_SLASH,
	AMBIGUITY_ENCODED_SEMICOLON,
	AMBIGUITY_SPELLING, /* usually the letter case */
	AMBIGUITY_SUFFIX,
	AMBIGUITY_LAST_SLASH,
};

/* Why an ambiguous path cannot pass. */
enum path_obstacle {
	PATH_HAS_RIVAL,	      /* it could bypass stricter rules */
	PATH_NEEDS_SETTING,   /* encodedSlashes or encodedSemicolons */
	PATH_IS_OUTSIDE_REST, /* the character is not in a part of the path that may contain it */
	PATH_IS_SHOWN,	      /* see api_shows_paths */
};

struct path_refusal {
	enum ambiguity ambiguity;
	enum path_obstacle obstacle;
	/* For PATH_HAS_RIVAL: the stricter path and its API. Either may be NULL. */
	const struct contract_api *rival_api;
	const struct contract_path *rival;
};

/* Returns why the target must be refused as a bad request, or NULL if it is acceptable. */
const struct path_refusal *route_refusal(struct arena *a, const struct route_table *table,
	const struct route *route, const struct target *t, enum method method);

/* Returns whether a backend that runs the call with another method could read its path as one that
 * hides this method, or admits fewer callers to it. */
bool call_has_rival_for_method(const struct routed_call *call, enum method method);

/* Returns whether a "%2f" precedes the rest that the route's "*" matches, if it has one. */
bool route_has_slash_in_parameter(const struct route *route, const struct target *t);

/* Returns one of ";", "//" and "%5c" that the target contains, or AMBIGUITY_NONE. */
enum ambiguity target_needs_cut(const struct target *t);

/* Returns a path, in a table from route_table_of_paths, that some interpretation of the target
 * matches, or NULL. With `is_cut`, anything may follow the result of target_cut. */
const struct contract_path *reading_find_match(
	struct arena *a, const struct route_table *table, const struct target *t, bool is_cut);

static inline bool reading_may_match(
	struct arena *a, const struct route_table *table, const struct target *t)
{
	return reading_find_match(a, table, t, false) != NULL;
}

#endif
