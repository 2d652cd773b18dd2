/* An HTTP client on libcurl. It sends one request at a time and reuses its connections. It follows
 * no redirects, and limits the size of responses. */
#ifndef LIB_HTTP_HTTP_H
#define LIB_HTTP_HTTP_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct http;

/* The strings are not copied, so they must outlive the client. */
struct http_options {
	const char *agent;   /* User-Agent */
	int timeout_ms;	     /* for a whole request; connecting gets half, but at least 2 s */
	bool limits_silence; /* timeout_ms instead begins anew whenever bytes are transferred */
	size_t max_body;     /* the maximum size of a response's body */
	const char *ca;	     /* PEM certificates to trust besides the system's, or NULL */
	bool insecure;	     /* accepts any certificate */
	bool gives_way;	     /* inside a fiber, yield while waiting (lib/base/fiber.h) */
	int block_ms;	     /* block this long before yielding, since resuming takes time */
};

struct http_request {
	const char *whom; /* the server's name in messages: "registry reg.example:5000" */
	const char *url;
	const char *method; /* defaults to POST with a body or a file, and to GET otherwise */
	bool head;	    /* sends a HEAD request */
	bool plain_http;    /* allows a URL without TLS */
	const char *const *headers; /* "Name: value", ended by NULL */
	const char *body;	    /* may be NULL */
	size_t body_n;		    /* if 0, the body is a NUL-terminated string */
	int timeout_ms;		    /* if 0, the client's timeout applies */
	size_t expected_bytes;	    /* the response's size, if known; may exceed max_body */
	/* An optional file to send instead of a body, as the part "file" of multipart/form-data. */
	const char *file_name;
	const void *file;
	size_t file_n;
	/* If sigv4 is set, to "aws:amz:<region>:<service>", the request is signed with this key by
	 * AWS Signature Version 4. */
	const char *sigv4;
	const char *key_id;
	const char *key;
};

struct http_response {
	long status;
	struct str body;
	struct vec headers; /* the raw lines (char *); see http_header */
	bool is_silent;	    /* the request failed because of limits_silence */
	bool is_untrusted;  /* the request failed because of the server's certificate */
};

/* Creates a client. Returns NULL if libcurl cannot be initialised. */
struct http *http_new(const struct http_options *o);
void http_auto(struct http **h);

/* Sends a request and waits for the response. Fails with ERR_TIMEOUT or ERR_UNAVAILABLE if there is
 * no response, or if its body is too large. An error status is not a failure. */
bool http_ask(struct arena *a, struct http *h, const struct http_request *q,
	struct http_response *ret, struct err *err) MUST_CHECK;

/* Returns a header's value, or NULL if it is absent. Repeated headers are joined with commas. */
const char *http_header(const struct http_response *r, const char *name);

#endif
