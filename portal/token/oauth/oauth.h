/* What all endpoints for OAuth clients have in common (RFC 6749): fields, the client's credentials,
 * answers.
 */
#ifndef PORTAL_TOKEN_OAUTH_OAUTH_H
#define PORTAL_TOKEN_OAUTH_OAUTH_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct json;
struct txn;

struct oauth_client {
	const char *id;
	bool is_rest; /* made by /client-registration, for the REST API; else an application's: */
	struct application app;
	enum key_type type;
	int64_t generation; /* of the secret that it sent */
};

/* NULL: absent or empty, which is the same (section 3.2). */
const char *oauth_field(const struct txn *t, const char *name);

/* No field is repeated (section 3.2) but "resource" (RFC 8707, 2), and the client has shown its
 * secret, in the header or in the form (section 2.3). False: the response is set, or the handler
 * has to return and run again. */
bool oauth_client_read(struct txn *t, struct oauth_client *ret) MUST_CHECK;

/* Error responses of section 5.2. */
void oauth_refuse(struct txn *t, int status, const char *error, const char *fmt, ...)
	PRINTF_LIKE(4, 5);

void oauth_reply(struct txn *t, const struct json *body);

#endif
