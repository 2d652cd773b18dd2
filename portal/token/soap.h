/* The server side of WSO2's SOAP call validateKey, with which gateways check a token.
 * gateway/core/auth/soap.h has the client side. */
#ifndef PORTAL_TOKEN_SOAP_H
#define PORTAL_TOKEN_SOAP_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct arena;

/* A missing field is "". */
struct soap_request {
	const char *context; /* includes the version */
	const char *version;
	const char *token;
	const char *path; /* the path template in the document */
	const char *method;
};

/* Parses a request. Returns false unless it is a validateKey call with a token. */
bool soap_request_read(
	struct arena *a, const char *text, size_t n, struct soap_request *ret) MUST_CHECK;

struct soap_response {
	const char *introspection; /* JSON for the header, or NULL */
	/* A WSO2 error code such as 900901, or 0 if the call is authorized. The members below are
	 * used only if this is 0. */
	int refused;
	const char *tier;
	const char *application_tier;
	const char *application_id;
	const char *application;
	const char *key_type;
	const char *user;
	const char *client;
	int64_t issued_s;
	int64_t expires_s;
};

char *soap_response_text(struct arena *a, const struct soap_response *response);

#endif
