/* One HTTP request and its response, as handlers see them: parsed, bounded, in the arena of the
 * request. Texts from the client may hold any character but NUL.
 */
#ifndef PORTAL_WEB_REQUEST_H
#define PORTAL_WEB_REQUEST_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct json;
struct str;

struct web_pair {
	const char *name;
	const char *value; /* never NULL */
};

/* A file of a multipart/form-data body. */
struct web_file {
	const char *name; /* the name of the form field */
	const char *filename;
	const char *bytes;
	size_t n;
};

struct web_request {
	const char *method;
	const char *path;   /* percent-decoded, without the query */
	struct vec headers; /* struct web_pair *, like query and form */
	struct vec query;
	struct vec form; /* fields of a urlencoded or multipart body, else empty */
	struct vec files;
	const char *body; /* as sent; never NULL */
	size_t body_n;
	const char *peer; /* address of the client, from the proxy in front */
};

enum web_part {
	WEB_PART_MORE,
	WEB_PART_LAST,
	WEB_PART_FAILED, /* aborts the response, so that the client sees an error */
};

/* Produces a body that is too large to be built at once. Other requests run between the parts. */
struct web_parts {
	void *self;
	/* Appends the next part to `out`, whose arena is freed once that part is sent. */
	enum web_part (*next)(void *self, struct str *out);
};

struct web_response {
	int status;
	const char *type;   /* the Content-Type, or NULL for application/json */
	struct vec headers; /* struct web_pair * */
	const char *body;   /* may be NULL if the body is empty */
	size_t body_n;
	struct web_parts parts; /* replaces the body if `next` is set */
};

void web_add(struct arena *a, struct vec *pairs, const char *name, const char *value);

/* Returns the value of the first pair with that name, or NULL if there is none. */
const char *web_get(const struct vec *pairs, const char *name);
const char *web_header(const struct web_request *r, const char *name); /* case-insensitive */
const char *web_cookie(struct arena *a, const struct web_request *r, const char *name);

/* Counts the pairs with that name. OAuth forbids repeated fields (RFC 6749, 3.2). */
size_t web_count(const struct vec *pairs, const char *name);

/* Reads the credentials of "Authorization: Basic" (RFC 7617). Returns false if they are missing or
 * malformed. */
bool web_basic(struct arena *a, const struct web_request *r, const char **ret_user,
	const char **ret_password) MUST_CHECK;

/* Returns the token of "Authorization: Bearer" (RFC 6750), or NULL if there is none. */
const char *web_bearer(const struct web_request *r);

void web_reply_json(struct arena *a, struct web_response *r, int status, const struct json *body);
void web_reply_text(struct web_response *r, int status, const char *type, const char *text);
void web_reply_header(struct arena *a, struct web_response *r, const char *name, const char *value);

#endif
