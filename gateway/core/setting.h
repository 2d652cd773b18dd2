/* The values that a gateway accepts in its GATEWAY_* variables. api-svc checks them before a
 * rollout. At the start, the launcher checks the numbers and nginx the log level. */
#ifndef GATEWAY_CORE_SETTING_H
#define GATEWAY_CORE_SETTING_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct err;

/* Checks the numbers and the log level. Any other variable is valid. */
bool setting_check(const char *variable, const char *text, struct err *err) MUST_CHECK;

/* text NULL: the default. Fails for a variable that setting_check does not know as a number. */
bool setting_read_number(
	const char *variable, const char *text, unsigned int *ret, struct err *err) MUST_CHECK;

/* The name is meant to set the URL of a backend, although its case may be wrong. */
bool setting_looks_like_endpoint(const char *name);

#endif
