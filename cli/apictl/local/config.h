/* apictl's configuration in ~/.wso2apictl, shared with WSO2's apictl: settings and environments in
 * main_config.yaml, and credentials in keys.json.
 *
 * Both the format of 3.0.x (full URLs) and that of 3.1.x (base URLs, under other keys) are read.
 * Files are written in the format of 3.1.x.
 */
#ifndef CLI_APICTL_LOCAL_CONFIG_H
#define CLI_APICTL_LOCAL_CONFIG_H

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

struct config {
	const char *path;
	struct json *root; /* has the fields config and environments */
};

/* The addresses of a portal. `token` is a full URL, and the others are base URLs. */
struct environment {
	const char *name;
	const char *apim; /* NULL if each part has its own URL */
	const char *registration;
	const char *token;
	const char *publisher;
	const char *devportal;
	const char *admin;
};

struct credentials {
	const char *username;
	const char *password;
	const char *client_id; /* issued by /client-registration */
	const char *client_secret;
};

/* Builds a path below ~/.wso2apictl. The folder is not configurable, because users' scripts rely on
 * it. */
bool config_path(struct arena *a, const char *name, const char **ret, struct err *err) MUST_CHECK;

/* Reads main_config.yaml, or returns the defaults if it does not exist. */
bool config_read(struct arena *a, struct config *ret, struct err *err) MUST_CHECK;
bool config_write(struct arena *a, const struct config *c, struct err *err) MUST_CHECK;

/* Looks up an environment. Fails with ERR_NOT_FOUND and a hint on how to add it. */
bool config_environment(struct arena *a, const struct config *c, const char *name,
	struct environment *ret, struct err *err) MUST_CHECK;

/* Reads the stored credentials. All fields of *ret are NULL if nobody has signed in. */
bool config_credentials(struct arena *a, const char *environment, struct credentials *ret,
	struct err *err) MUST_CHECK;

/* Stores the credentials, or deletes them if c is NULL. */
bool config_set_credentials(struct arena *a, const char *environment, const struct credentials *c,
	struct err *err) MUST_CHECK;

/* Reports whether the URL is http or https and has a host. */
bool url_is_http(struct arena *a, const char *text);

/* Returns the URL without "/api/am/...", "/client-registration/..." or a trailing slash. */
const char *url_base(struct arena *a, const char *url);

#endif
