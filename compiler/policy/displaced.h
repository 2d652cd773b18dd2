/* An API has one authorization service, so a stronger source displaces the forward authentication
 * of a weaker one. The backend may still rely on it. These functions find what it would lose, given
 * the merged value of `authorization` and its origins, strongest first. */
#ifndef COMPILER_POLICY_DISPLACED_H
#define COMPILER_POLICY_DISPLACED_H

#include "compiler/setting/setting.h"

/* Returns whether an override has put OPA in the place of forward authentication. */
bool authentication_is_displaced(const struct json *value, const struct vec *origins);

/* Returns a value for the setting `headers` that removes the displaced responseHeaders from
 * requests, or NULL if there are none. */
const struct json *displaced_header_rules(
	struct arena *a, const struct json *value, const struct vec *origins);

#endif
