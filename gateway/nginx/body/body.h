/* A request's body as a whole, in memory, before the request is decided: for operations whose
 * bodies are validated, or whose hooks ask for them. All others are streamed. */
#ifndef GATEWAY_NGINX_BODY_BODY_H
#define GATEWAY_NGINX_BODY_BODY_H

#include "gateway/nginx/context.h"

/* The memory of one body. It counts against its client's share until its last user has ended. */
struct body_block;

/* Bytes of a body, or what a hook put in their place. */
struct body_buffer {
	u_char *at;
	size_t n;
	size_t room;
	struct body_block *block; /* NULL: it is empty, or the bytes are a hook's */
	size_t final_bytes;	  /* the most that a request's body can grow to; 0: a response */
};

/* In the access phase, for WAIT_BODY: reads all of the body, then the request goes on with
 * ctx->body. Reading pauses while memory is short, and ends with 503 if that lasts too long. */
ngx_int_t body_wait(struct ctx *ctx, const struct wait *w);

/* Takes what a chain holds, up to `most` bytes in all; false: *ret_status says why not. */
bool body_take(struct ctx *ctx, struct body_buffer *b, ngx_chain_t *in, size_t most,
	ngx_uint_t *ret_status);

/* Both return false if the client, or the pod, holds too much. The first counts bytes that are
 * kept elsewhere until the request ends. */
bool body_hold(struct ctx *ctx, size_t n);
bool body_append(struct ctx *ctx, struct body_buffer *b, struct span more);

/* body_hold for the request's head, if it is large and not yet counted. */
bool body_hold_head(struct ctx *ctx);

/* For the request's body: it grows only while its whole rest would fit. So one body can always be
 * completed, and bodies do not all wait for each other halfway. */
void body_expect(const struct ctx *ctx, struct body_buffer *b, size_t max_bytes);

/* Frees the bytes before the request ends. No validation may be using them. */
void body_drop(struct body_buffer *b);

/* A step of the response: frees the request's body, which cannot be sent again. */
ngx_int_t body_drop_sent(ngx_http_request_t *r, struct ctx *ctx);

/* NULL unless these bytes are the request's body as it was read. */
struct body_block *body_block_of(const struct ctx *ctx, struct span bytes);

/* Keeps a complete body as long as the arena, which may outlive the request. */
void body_block_share(struct body_block *block, struct arena *a);

/* Other bytes, which live as long as the request. false: more than may be held. */
bool body_replace(struct ctx *ctx, struct body_buffer *b, struct span by);
/* The same for a request's body that was read: the backend gets it. */
bool body_change(ngx_http_request_t *r, struct ctx *ctx, struct span by);

#endif
