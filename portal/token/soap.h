/* The original's way to ask about a token: SOAP, as gateways send it (gateway/core/auth/soap.h has
 * the other side).
 */
#ifndef PORTAL_TOKEN_SOAP_H
#define PORTAL_TOKEN_SOAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct arena;

/* Texts are "" when absent. */
struct soap_question {
	const char *context; /* with the version in it */
	const char *version;
	const char *token;
	const char *path; /* template, as in the document */
	const char *method;
};

/* False: no validateKey. */
bool soap_question_read(
	struct arena *a, const char *text, size_t n, struct soap_question *ret) MUST_CHECK;

struct soap_answer {
	int refused; /* 900901 …; 0: authorized, and the rest is known */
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

char *soap_answer_text(struct arena *a, const struct soap_answer *answer);

#endif
