/* Form fields, client authentication and responses for all OAuth endpoints. Section numbers refer
 * to RFC 6749. */
#ifndef PORTAL_TOKEN_OAUTH_OAUTH_H
#define PORTAL_TOKEN_OAUTH_OAUTH_H

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct json;
struct txn;

struct oauth_client {
	const char *id;
	/* True for a client of the REST API. The members below are set only for other clients. */
	bool is_rest;
	struct application app;
	enum key_type type;
	int64_t generation; /* of the secret that it sent */
};

/* Returns a form field, or NULL if it is absent or empty (section 3.2). */
const char *oauth_field(const struct txn *t, const char *name);

/* Authenticates the client by its secret in the header or the form (section 2.3). Also refuses
 * repeated fields (section 3.2), except "resource" (RFC 8707, 2). Returns false if the handler must
 * return (see txn.h). */
bool oauth_client_read(struct txn *t, struct oauth_client *ret) MUST_CHECK;

/* Sets an error response in the format of section 5.2. */
void oauth_refuse(struct txn *t, int status, const char *error, const char *fmt, ...)
	PRINTF_LIKE(4, 5);

void oauth_reply(struct txn *t, const struct json *body);

#endif
