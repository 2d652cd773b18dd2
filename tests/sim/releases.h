/* A service with two pods, whose API follows it: quick releases, some with invalid documents,
 * rollbacks, and edits of the stored document by hand. The last release is valid.
 */
#ifndef TESTS_SIM_RELEASES_H
#define TESTS_SIM_RELEASES_H

#include <stdint.h>

struct change;
struct json;
struct sim;
struct world;

void releases_plan(struct sim *s, int64_t end_us);

/* What the pod at that URL responds, as api-svc/follow/follow.h describes it. */
struct json *releases_respond(struct sim *s, const struct world *w, const char *url);

/* Updates the EndpointSlices, and checks that no invalid document is stored. */
void releases_see(struct sim *s, const struct change *c);

/* The gateway has the document of the last release. */
void releases_check_quiet(struct sim *s);

#endif
