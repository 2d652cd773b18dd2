/* What a script sees of a request or a response, and the changes that it asks for. */
#ifndef GATEWAY_HOOK_VIEW_H
#define GATEWAY_HOOK_VIEW_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/span.h"

struct arena;
struct json;

enum {
	HOOK_MAX_HEADERS = 64,		/* that one request or response may have changed */
	HOOK_MAX_NAME = 128,		/* bytes of a header's name */
	HOOK_MAX_VALUE = 8 * 1024,	/* bytes of a header's value, and of a query */
	HOOK_MAX_VALUES = 16,		/* of one header */
	HOOK_MAX_BODY = 64 * 1024,	/* of an answer */
	HOOK_STEPS_PER_MS = 100 * 1000, /* what Lua does in about a millisecond */
};

enum hook_phase {
	HOOK_REQUEST,
	HOOK_RESPONSE,
};

/* What a script sees. Texts that are empty are nil to it. */
struct hook_view {
	struct span method;
	struct span path; /* as the client sent it, without the query */
	struct span query;
	struct span client; /* its address */
	struct span id;
	struct span api;
	struct span version;
	struct span operation;
	struct span user;
	struct span application;
	bool sandbox;
	int status; /* of the response */

	/* Of the request, or of the response: one that the run's phase is about. */
	struct span body;
	size_t most_body;	 /* bytes of one that a script puts in its place */
	const char *body_hidden; /* why scripts cannot read it; NULL: they can */
	const char *body_fixed;	 /* why they cannot replace it; NULL: they can */

	/* By lower-case name, the first value; false when there is none, and for credentials. */
	bool (*header)(void *arg, const char *name, struct span *ret);
	bool (*response_header)(void *arg, const char *name, struct span *ret);
	/* Of a verified token; NULL: there is none. Asked for when a script wants to know. */
	const struct json *(*claims)(void *arg);
	/* Nobody but the gateway sets these. */
	bool (*is_reserved)(void *arg, const char *name);
	void *arg;
};

/* A header with other values, or with none: removed. */
struct hook_header {
	const char *name; /* as the script wrote it */
	const char *lower;
	struct span value[HOOK_MAX_VALUES];
	size_t n;
};

/* What scripts want, one after the other: a second one sees what the first one changed. */
struct hook_changes {
	struct hook_header *headers[HOOK_MAX_HEADERS]; /* of the request, or of the response */
	size_t n_headers;
	bool has_query;
	struct span query;
	bool has_body;
	struct span body;
	int status; /* of the response; 0: as it was */

	/* The request is answered by the gateway, and goes no further. */
	struct {
		int status; /* 0: it is not */
		struct span body;
		struct hook_header *headers[HOOK_MAX_HEADERS];
		size_t n_headers;
	} answer;
};

#endif
