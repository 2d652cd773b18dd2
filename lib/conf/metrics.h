/* Autoscaler metrics as users wrote them, for autoscaling/v2. */
#ifndef LIB_CONF_METRICS_H
#define LIB_CONF_METRICS_H

#include <stdint.h>

#include "lib/base/attr.h"

struct arena;
struct conf;
struct err;
struct json;

#define GATEWAY_REQUEST_CPU "20m" /* the default */

/* [{"type":"Resource","resource":{"name":"cpu",…}}]. percent 0: the default. */
struct json *metrics_cpu(struct arena *a, int64_t percent);

/* For a gateway whose metrics nobody has set. */
struct json *metrics_of_gateway(struct arena *a, const struct conf *c, bool has_sidecars);

/* spec.behavior: the autoscaler adds pods only if all its samples of window_s ask for them.
 * NULL for 0, which leaves the field to the administrator. */
struct json *metrics_behavior(struct arena *a, int64_t window_s);

/* A YAML list in the shape of autoscaling/v2 (or v2beta2, which is the same), or, with v2beta1, in
 * the older one, which is translated. NULL with err: not such a list. An empty text or list is NULL
 * without err (code ERR_NONE). */
struct json *metrics_parse(
	struct arena *a, const char *text, bool v2beta1, struct err *err) MUST_CHECK;

#endif
