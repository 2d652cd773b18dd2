/* The Secret with the deny lists of an API's JWT Securities (ADR 106).
 *
 * It has an entry <security>.json for each, also without a list, and pods mount all of it beside
 * the credentials. So neither the first `deny` nor another Security needs a new pod or a valid API.
 *
 * An APIPolicy's Security for the portal's keys has no secret either, so it also has an entry.
 */
#ifndef API_SVC_POD_DENY_LISTS_H
#define API_SVC_POD_DENY_LISTS_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct inputs;
struct json;
struct needs;
struct plan;

void deny_lists_need(const struct inputs *in, struct needs *n);

/* rolled_out: no pod uses other Securities than the documents name now. */
void deny_lists_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* const char *: the Securities that the live Secret has. */
struct vec deny_lists_securities(const struct inputs *in);

/* The source of a projected volume; NULL for an image that does not read it. */
struct json *deny_lists_source(const struct inputs *in);

/* pod: a live pod or pod template. */
bool deny_lists_are_mounted(const struct inputs *in, const struct json *pod);

#endif
