/* Divides the pod's memory budget among held bodies (hold.h), whose final sizes are unknown.
 *
 * A hold is charged only for what has arrived, but grows only while its largest possible rest would
 * fit, as in the banker's algorithm. The hold that grew last can therefore always finish, and large
 * bodies finish in turn. Holds leave a quarter of the budget to validation and responses.
 *
 * Small bodies must not wait for large ones, so a hold may borrow from a pool within that quarter.
 * The pool is counted apart, so that it never takes the room that a large body needs to finish. */
#ifndef GATEWAY_NGINX_BODY_HOLD_MEMORY_H
#define GATEWAY_NGINX_BODY_HOLD_MEMORY_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/overload/fairness.h"

/* What one hold is charged. */
struct hold_memory {
	size_t owned;	   /* bytes that it got while its rest would fit */
	size_t borrowed;   /* bytes from the pool for small bodies */
	size_t *of_client; /* the owned bytes of all holds of the caller's address */
	struct member_account member;
};

void hold_memory_init(struct hold_memory *m, const struct ctx *ctx);

static inline size_t hold_memory_bytes(const struct hold_memory *m)
{
	return m->owned + m->borrowed;
}

/* Raises the charge to `bytes`, for a body that may grow to max_bytes. Returns false if the hold
 * has to wait. */
bool hold_memory_grow(struct hold_memory *m, size_t bytes, size_t max_bytes);

/* Returns the whole charge to the budget. Call it after freeing the bytes. */
void hold_memory_return(struct hold_memory *m);

#endif
