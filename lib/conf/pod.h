/* What the administrator adds to the pods of gateways or builds: gatewayPod and buildPod. */
#ifndef LIB_CONF_POD_H
#define LIB_CONF_POD_H

struct arena;
struct conf_pod;
struct json;

/* Adds the settings to a pod template, {"metadata":…,"spec":…}, and their environment variables to
 * the named container. Labels, variables and fields that the template already has take precedence.
 * `settings` may be NULL. */
void conf_pod_apply_to(struct arena *a, const struct conf_pod *settings, struct json *template,
	const char *container);

#endif
