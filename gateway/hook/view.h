/* What a script sees of a request or a response, and the changes that it asks for. */
#ifndef GATEWAY_HOOK_VIEW_H
#define GATEWAY_HOOK_VIEW_H

#include <stddef.h>

#include "lib/base/span.h"

struct arena;
struct json;

enum {
	HOOK_MAX_HEADERS = 64,		/* changed headers per request or response */
	HOOK_MAX_NAME = 128,		/* bytes of a header's name */
	HOOK_MAX_VALUE = 8 * 1024,	/* bytes of a header's value, and of a query */
	HOOK_MAX_VALUES = 16,		/* values of one header */
	HOOK_MAX_BODY = 64 * 1024,	/* bytes of a response that a script sends itself */
	HOOK_STEPS_PER_MS = 100 * 1000, /* Lua runs about this many steps per millisecond */
};

enum hook_phase {
	HOOK_REQUEST,
	HOOK_RESPONSE,
};

/* The data that a script can read. An empty string appears as nil in Lua. */
struct hook_view {
	struct span method;
	struct span path; /* as the client sent it, without the query */
	struct span query;
	struct span client; /* the client's IP address */
	struct span id;
	struct span api;
	struct span version;
	struct span operation;
	struct span user;
	struct span application;
	bool sandbox;
	int status; /* of the response */

	/* The body of the request or of the response, depending on the phase. */
	struct span body;
	size_t most_body;	 /* the maximum size of a replacement body */
	const char *body_hidden; /* why scripts cannot read the body, or NULL if they can */
	const char *body_fixed;	 /* why scripts cannot replace the body, or NULL if they can */

	/* These look up the first value of a header by its lower-case name. They return false if
	 * the header is absent or contains credentials. */
	bool (*header)(void *arg, const char *name, struct span *ret);
	bool (*response_header)(void *arg, const char *name, struct span *ret);
	/* Returns the claims of the verified token, or NULL if there is none. It is called only
	 * when a script reads them. */
	const struct json *(*claims)(void *arg);
	/* Returns whether only the gateway may set this header. */
	bool (*is_reserved)(void *arg, const char *name);
	void *arg;
};

/* The new values of a header. A header without values is removed. */
struct hook_header {
	const char *name; /* as the script wrote it */
	const char *lower;
	struct span value[HOOK_MAX_VALUES];
	size_t n;
};

/* The changes that scripts have made so far. Each script sees the changes of those before it. */
struct hook_changes {
	struct hook_header *headers[HOOK_MAX_HEADERS]; /* of the request, or of the response */
	size_t n_headers;
	bool has_query;
	struct span query;
	bool has_body;
	struct span body;
	int status; /* the new status of the response, or 0 if it is unchanged */

	/* A response that the gateway sends itself, instead of forwarding the request. */
	struct {
		int status; /* 0 if the request is forwarded */
		struct span body;
		struct hook_header *headers[HOOK_MAX_HEADERS];
		size_t n_headers;
	} answer;
};

#endif
