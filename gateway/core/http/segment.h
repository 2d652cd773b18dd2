/* One segment of a path template that holds parameters: "{id}", "{id}.json", "v{major}.{minor}".
 *
 * A parameter stands for one or more characters. Several side by side count as one.
 */
#ifndef GATEWAY_CORE_HTTP_SEGMENT_H
#define GATEWAY_CORE_HTTP_SEGMENT_H

#include <stddef.h>
#include <string.h>

#include "gateway/core/verdict.h"
#include "lib/base/attr.h"

struct err;

/* Cuts the first segment off a path that begins with "/". */
static inline struct span segment_cut(struct span *path)
{
	const char *from = path->at + 1;
	const char *slash = memchr(from, '/', path->n - 1);
	struct span segment = { from, slash ? (size_t)(slash - from) : path->n - 1 };

	path->at += segment.n + 1;
	path->n -= segment.n + 1;
	return segment;
}

/* Whether braces are balanced and parameters named. */
bool segment_parameters_ok(struct span segment, struct err *err) MUST_CHECK;

bool segment_has_parameter(struct span segment);
bool segment_is_parameter(struct span segment); /* nothing else: "{id}" */

/* The value matches a segment that has parameters. */
bool segment_matches(struct span segment, struct span value);

/* Both begin with "/". The template's first segment takes all that its others leave of the path. */
bool segments_match_spanning(struct span template, struct span path);

/* The part of a matching value for the parameter of that number. "a.b.c" in "{x}.{y}" gives x the
 * value "a", or with is_greedy "a.b". */
struct span segment_capture(struct span segment, struct span value, size_t slot, bool is_greedy);

/* Order in which segments with parameters are tried: the one with more text of its own first. 0:
 * they match the same values. */
int segment_compare(struct span x, struct span y);

/* Returns whether x gets the calls that match both templates. The numbers give each template's
 * spanning segment, or are 0. */
bool segments_precede(struct span x, struct span y, uint32_t x_spanning, uint32_t y_spanning);

#endif
