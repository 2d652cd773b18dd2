/* A stronger source of `authorization` displaces the forward authentication of a weaker one,
 * except the API's own at another URL. The backend may still rely on a displaced service. These
 * functions find what it would lose, given the merged value of `authorization` and its origins,
 * strongest first. */
#ifndef COMPILER_POLICY_DISPLACED_H
#define COMPILER_POLICY_DISPLACED_H

#include "compiler/setting/setting.h"

/* Returns whether a value of `authorization`, which may be NULL, names a forward service. */
bool authorization_is_forward(const struct json *value);

/* Returns whether the API's own service is asked in addition to that of an override. */
bool authentication_is_kept(const struct json *own, const struct json *override);

/* Returns whether an override has put OPA in the place of forward authentication. */
bool authentication_is_displaced(const struct json *value, const struct vec *origins);

/* Returns a value for the setting `headers` that removes the displaced responseHeaders from
 * requests, or NULL if there are none. */
const struct json *displaced_header_rules(
	struct arena *a, const struct json *value, const struct vec *origins);

#endif
