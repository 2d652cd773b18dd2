/* Requests to the REST API of a portal: ours, or an API Manager of 3.0 to 3.2.
 *
 * Each command asks for an access token of its own; it is not kept. Messages name the URL, the
 * status, the server's reason and what to do.
 */
#ifndef CLI_APICTL_PORTAL_CLIENT_H
#define CLI_APICTL_PORTAL_CLIENT_H

#include <stdbool.h>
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
	const char *token_type; /* of the settings: "JWT" or "OAUTH" */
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
	const char *path;	 /* below that of the part, with its query */
	const struct json *body; /* NULL: none */
	const char *file_name;	 /* of an upload; NULL: none */
	const char *file;
	size_t file_n;
	long accepted; /* a status beside 200 to 299 that is no failure; 0: none */
};

struct portal_response {
	long status;
	struct str body;
	const struct json *json; /* NULL: the body is something else */
};

/* Without credentials and token. On failure there is nothing to close. */
bool portal_connect(struct cli *cli, const struct args *args, const char *environment,
	struct portal *ret, struct err *err) MUST_CHECK;

void portal_close(struct portal *p);

/* Gets an access token with p->who. */
bool portal_authorize(struct portal *p, struct err *err) MUST_CHECK;

bool portal_ask(struct portal *p, const struct portal_request *q, struct portal_response *ret,
	struct err *err) MUST_CHECK;

/* GET of what is a JSON object, such as a list with its entries. */
bool portal_get(struct portal *p, enum portal_part part, const char *path, const struct json **ret,
	struct err *err) MUST_CHECK;

/* Writes the archive that an export has sent. */
bool portal_save(struct portal *p, const struct portal_response *r, const char *path,
	unsigned int mode, struct err *err) MUST_CHECK;

/* A client of this user's own, by which later commands get tokens. */
bool portal_register(
	struct portal *p, const char *username, const char *password, struct err *err) MUST_CHECK;

/* A token for APIs, by the client credentials of an application. */
bool portal_api_token(struct portal *p, const char *client_id, const char *client_secret,
	const char *scope, const char **ret, struct err *err) MUST_CHECK;

/* "name=value" and "&name=value", value percent-encoded; NULL: left out. */
void query_add(struct str *path, const char *name, const char *value);

#endif
