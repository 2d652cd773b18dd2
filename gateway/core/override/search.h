/* Searches the body of a POST for the field _method, with which Rails and Laravel run the call as
 * another method. The search takes the body in pieces of any size, and needs constant memory and
 * linear time. It reads the body in each format in which some framework would. */
#ifndef GATEWAY_CORE_OVERRIDE_SEARCH_H
#define GATEWAY_CORE_OVERRIDE_SEARCH_H

#include "lib/base/span.h"

struct arena;
struct override_search;
struct pairs;

/* Begins a search of the body that the backend gets with these headers, whose names are in lower
 * case. The field may name the allowed methods. Returns NULL if the body is neither a form nor
 * JSON. */
struct override_search *override_search_new(
	struct arena *a, const struct pairs *headers, unsigned int allowed_methods);

/* Searches the next piece. Returns false if the body is refused, and then for all later pieces,
 * too. Such a piece must not reach the backend. */
bool override_search_feed(struct override_search *s, struct span piece, bool is_last);

#endif
