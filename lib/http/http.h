/* HTTP requests by libcurl: one at a time, on connections that a client keeps. Redirects are not
 * followed, and responses are bounded.
 */
#ifndef LIB_HTTP_HTTP_H
#define LIB_HTTP_HTTP_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct http;

/* Texts are borrowed as long as the client lives. */
struct http_options {
	const char *agent; /* User-Agent */
	int timeout_ms;	   /* of a whole request; connecting may take half of it, or 2 s */
	size_t max_body;   /* of a response */
	const char *ca;	   /* PEM: trusted beside the system's certificates; NULL: none */
	bool insecure;	   /* accepts any certificate */
	bool gives_way;	   /* in a fiber others have their turn meanwhile (lib/base/fiber.h) */
	int block_ms; /* and only after so long: a fiber that gave way is resumed with a delay */
};

struct http_request {
	const char *whom; /* for messages: "registry reg.example:5000" */
	const char *url;
	const char *method; /* NULL: POST with a body or a file, else GET */
	bool head;
	bool plain_http;	    /* may go without TLS */
	const char *const *headers; /* "Name: value", ended by NULL */
	const char *body;	    /* NULL: none */
	size_t body_n;		    /* 0: the body is text */
	int timeout_ms;		    /* 0: that of the options */
	size_t expected_bytes;	    /* of the response's body; it may exceed max_body */
	/* A file as the part "file" of multipart/form-data, instead of a body; NULL: none. */
	const char *file_name;
	const void *file;
	size_t file_n;
	/* Signature Version 4, "aws:amz:<region>:<service>", with this key; NULL: not signed. */
	const char *sigv4;
	const char *key_id;
	const char *key;
};

struct http_response {
	long status;
	struct str body;
	struct vec headers; /* char *, lines as they came; see http_header */
	bool is_untrusted;  /* no response: the server's certificate was refused */
};

/* NULL: libcurl does not start. */
struct http *http_new(const struct http_options *o);
void http_auto(struct http **h);

/* ERR_TIMEOUT, ERR_UNAVAILABLE: there was no response, or a larger one than max_body. */
bool http_ask(struct arena *a, struct http *h, const struct http_request *q,
	struct http_response *ret, struct err *err) MUST_CHECK;

/* A header's value; those of several headers of this name are joined by commas. NULL: none. */
const char *http_header(const struct http_response *r, const char *name);

#endif
