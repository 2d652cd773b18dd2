/* What apictl remembers, in the files of the original clients: settings and environments in
 * main_config.yaml, credentials in keys.json, both below ~/.wso2apictl.
 *
 * Files of 3.0.x, which have other keys and whole URLs, and of 3.1.x, which have base URLs, are
 * read alike. What is written is of 3.1.x' form.
 */
#ifndef CLI_APICTL_LOCAL_CONFIG_H
#define CLI_APICTL_LOCAL_CONFIG_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

struct config {
	const char *path;
	struct json *root; /* members config and environments */
};

/* Base URLs, without the path of an API; token is the whole one. */
struct environment {
	const char *name;
	const char *apim; /* NULL: each part has its own */
	const char *registration;
	const char *token;
	const char *publisher;
	const char *devportal;
	const char *admin;
};

struct credentials {
	const char *username;
	const char *password;
	const char *client_id; /* of /client-registration */
	const char *client_secret;
};

/* A path below ~/.wso2apictl; never elsewhere, since scripts name it. */
bool config_path(struct arena *a, const char *name, const char **ret, struct err *err) MUST_CHECK;

/* Without a file: the defaults. */
bool config_read(struct arena *a, struct config *ret, struct err *err) MUST_CHECK;
bool config_write(struct arena *a, const struct config *c, struct err *err) MUST_CHECK;

/* ERR_NOT_FOUND names the command that adds it. */
bool config_environment(struct arena *a, const struct config *c, const char *name,
	struct environment *ret, struct err *err) MUST_CHECK;

/* *ret has no member if nobody has signed in. */
bool config_credentials(struct arena *a, const char *environment, struct credentials *ret,
	struct err *err) MUST_CHECK;

/* c NULL: forgets them. */
bool config_set_credentials(struct arena *a, const char *environment, const struct credentials *c,
	struct err *err) MUST_CHECK;

/* Whether it is http or https and names a host. */
bool url_has_host(const char *url);

/* The URL without "/api/am/..." or "/client-registration/..." and without a last slash. */
const char *url_base(struct arena *a, const char *url);

#endif
