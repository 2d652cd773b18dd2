/* Holds bodies in memory. A request's body is read in full if it is validated, if a hook needs it,
 * under `bufferRequests: true`, or if it is small and its call may be retried. All other bodies
 * are streamed, unless hold.h can give them a length. */
#ifndef GATEWAY_NGINX_BODY_BODY_H
#define GATEWAY_NGINX_BODY_BODY_H

#include "gateway/nginx/context.h"

/* A request's body makes progress while it grows by that many bytes in each such period. */
enum {
	BODY_PROGRESS_BYTES = 4096,
	BODY_PROGRESS_MS = 10 * 1000,
};

/* The reference-counted memory of one body. It counts against the client's memory budget until it
 * is freed. */
struct body_block;

/* Bytes of a body, or what a hook put in their place. */
struct body_buffer {
	u_char *at;
	size_t n;
	size_t room;
	struct body_block *block; /* NULL if it is empty, or if a hook supplied the bytes */
	size_t final_bytes;	  /* the maximum size of a request's body; 0 for a response */
};

/* Implements WAIT_BODY: reads the whole body into ctx->body, and resumes the request. Reading
 * pauses while memory is short, and ends with 503 if that lasts too long. */
ngx_int_t body_wait(struct ctx *ctx, const struct wait *w);

/* Works like body_wait for a body of declared length, but reserves all of its memory first. Returns
 * NGX_OK and leaves the body unread if there is no room. */
ngx_int_t body_wait_if_room(struct ctx *ctx);

/* Works like body_wait for `bufferRequests: true`. The operation's own limit applies, too. */
ngx_int_t body_wait_for_length(struct ctx *ctx, size_t max_bytes);

/* Starts reading the body piece by piece, and calls `begun`, which may resume the request. A step
 * of request.c returns the result. */
ngx_int_t body_read_unbuffered(ngx_http_request_t *r, void (*begun)(ngx_http_request_t *r));

/* Makes a block of that size go back to the kernel when it is freed. */
void body_prepare_heap(size_t block_bytes);

/* Returns the description for a 413 if body_wait_for_length was reading the body, or else NULL. */
const char *body_size_advice(const struct ctx *ctx);

/* Appends a chain's bytes to the buffer, up to `most` bytes in total. On failure, *ret_status is
 * the HTTP status to respond with. */
bool body_take(struct ctx *ctx, struct body_buffer *b, ngx_chain_t *in, size_t most,
	ngx_uint_t *ret_status);

/* body_hold accounts for n bytes that are kept elsewhere until the request ends, and body_append
 * adds bytes to a buffer. Both fail if the client or the pod holds too much memory. */
bool body_hold(struct ctx *ctx, size_t n);
bool body_append(struct ctx *ctx, struct body_buffer *b, struct span more);

/* Calls body_hold for the request line and headers, if they are large and not yet counted. */
bool body_hold_head(struct ctx *ctx);

/* Declares how large a request's body can become. The buffer then grows only while all of the rest
 * would fit, so that half-read bodies cannot deadlock waiting for memory. */
void body_expect(const struct ctx *ctx, struct body_buffer *b, size_t max_bytes);

/* Frees the bytes before the request ends. No validation may be using them. */
void body_drop(struct body_buffer *b);

/* Frees the request's body once the backend has received all of it and has responded. */
void body_drop_sent(struct ctx *ctx);

/* Returns the block that holds these bytes, or NULL unless they are the request's body as it was
 * read. */
struct body_block *body_block_of(const struct ctx *ctx, struct span bytes);

/* Keeps a complete body as long as the arena, which may outlive the request. */
void body_block_share(struct body_block *block, struct arena *a);

/* Replaces the buffer's content with bytes that live as long as the request. Fails if that would
 * hold too much memory. */
bool body_replace(struct ctx *ctx, struct body_buffer *b, struct span by);
/* Replaces a request's body that has been read, so that the backend gets the new one. */
bool body_change(ngx_http_request_t *r, struct ctx *ctx, struct span by);

#endif
