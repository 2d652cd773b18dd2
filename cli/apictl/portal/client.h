/* A client for the REST API of our portal, or of WSO2 API Manager 3.0 to 3.2.
 *
 * Each command requests a new access token and does not store it. Errors name the URL, the status,
 * the server's reason and a remedy.
 */
#ifndef CLI_APICTL_PORTAL_CLIENT_H
#define CLI_APICTL_PORTAL_CLIENT_H

#include <stddef.h>

#include "cli/apictl/local/config.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"

struct args;
struct cli;
struct err;
struct http;
struct json;

struct portal {
	struct cli *cli;
	struct environment env;
	struct credentials who;
	const char *token_type; /* "JWT" or "OAUTH", from the settings */
	const char *exported;	/* folder for exports */
	const char *bearer;
	struct http *http;
	bool verbose;
};

enum portal_part {
	PUBLISHER, /* /api/am/publisher/v1 */
	STORE,	   /* /api/am/store/v1 */
	ADMIN,	   /* /api/am/admin/v0.16 */
	SITE,	   /* /api/portal/v1, which only our portal has */
};

struct portal_request {
	enum portal_part part;
	const char *method;
	const char *path;	 /* relative to the part's base path; includes the query */
	const struct json *body; /* may be NULL */
	const char *file_name;	 /* NULL unless a file is uploaded */
	const char *file;
	size_t file_n;
	long accepted; /* a status outside 2xx that also counts as success, or 0 */
};

struct portal_response {
	long status;
	struct str body;
	const struct json *json; /* NULL if the body is not JSON */
};

/* Prepares a client for the environment, without signing in. After a failure there is nothing to
 * close. */
bool portal_connect(struct cli *cli, const struct args *args, const char *environment,
	struct portal *ret, struct err *err) MUST_CHECK;

void portal_close(struct portal *p);

/* Gets an access token with p->who. */
bool portal_authorize(struct portal *p, struct err *err) MUST_CHECK;

bool portal_send(struct portal *p, const struct portal_request *q, struct portal_response *ret,
	struct err *err) MUST_CHECK;

/* Sends a GET request whose response must be a JSON object. */
bool portal_get(struct portal *p, enum portal_part part, const char *path, const struct json **ret,
	struct err *err) MUST_CHECK;

/* Fetches the public signing keys (RFC 7517), without signing in. */
bool portal_signing_keys(struct portal *p, const struct json **ret, struct err *err) MUST_CHECK;

/* Writes the archive that an export has sent. */
bool portal_save(struct portal *p, const struct portal_response *r, const char *path,
	unsigned int mode, struct err *err) MUST_CHECK;

/* Registers an OAuth client for this user. Later commands use it to get tokens. */
bool portal_register(
	struct portal *p, const char *username, const char *password, struct err *err) MUST_CHECK;

/* Gets a token for calling APIs, with the client credentials of an application. */
bool portal_api_token(struct portal *p, const char *client_id, const char *client_secret,
	const char *scope, const char **ret, struct err *err) MUST_CHECK;

/* Appends a percent-encoded query parameter. Does nothing if value is NULL. */
void query_add(struct str *path, const char *name, const char *value);

#endif
