/* The credentials with which gateways pull their images if buildNamespace is set. */
#ifndef LIB_CONF_PULL_H
#define LIB_CONF_PULL_H

struct arena;
struct conf_registry;
struct json;

/* Returns the name of the administrator's Secret in the operator's namespace. */
const char *conf_pull_secret(const struct conf_registry *r);

/* Returns the .dockerconfigjson for that Secret, or NULL if it has no credentials. */
const char *conf_pull_config(
	struct arena *a, const struct conf_registry *r, const struct json *secret);

#endif
