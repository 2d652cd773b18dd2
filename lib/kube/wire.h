/* HTTP to one API server: any number of exchanges at the same time, long ones too, over connections
 * that are kept.
 * libcurl does it, and only wire.c knows.
 *
 * Nothing happens by itself: exchanges move while wire_turn runs. What arrives is appended to
 * exchange.body and looked at afterwards, outside of libcurl's callbacks, so that whoever looks may
 * start or abort exchanges, on this wire too.
 */
#ifndef LIB_KUBE_WIRE_H
#define LIB_KUBE_WIRE_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/err.h"
#include "lib/kube/buffer.h"

struct kube_config;
struct token;
struct wire;

enum {
	/* Exchanges with a timeout that run at once. Those that the server has left unanswered for
	 * 100 ms do not count, so they do not hold up the others. */
	WIRE_FAST_CALLS = 16,
	/* Slow ones count against the next two limits. A namespace gets a quarter of each, because
	 * its admission webhook may hang. */
	WIRE_SERIAL_CALLS = 8,
	/* A 429, a 504 or a timeout halves the calls at once, down to this. Each second adds one.
	 */
	WIRE_LEAST_CALLS = 8,
	WIRE_NAMESPACE_SHARES = 4,
};

struct request {
	const char *method;	  /* "GET" */
	const char *path;	  /* with query; percent-encoded */
	const char *accept;	  /* NULL: application/json */
	const char *content_type; /* of the body */
	const char *body;	  /* NULL: none. Borrowed until the exchange is freed */
	size_t body_n;
	size_t max_response; /* bytes that may wait in exchange.body */
	int timeout_ms;	     /* for the whole exchange; 0: it may last for ever */
	int delay_ms;	     /* before it is sent; only with a timeout */
	bool is_serial;	     /* the server handles such requests one at a time */
	void *owner;	     /* for wire_next_news; may be NULL */
};

/* All fields but `body` are for reading only. */
struct exchange {
	struct buffer body; /* what arrived and was not taken yet (buffer_clear) */
	int status;	    /* HTTP status; 0 until headers arrived */
	int retry_after_s;  /* Retry-After of the answer, or 0 */
	bool done;	    /* nothing more will come */
	int64_t since_us;   /* monotonic: when it left the queue; until then, when it is due */
	struct err err;	    /* done without a complete answer; code ERR_NONE otherwise */
};

/* Borrows config, token and user_agent. max_connections: kept and used at once. */
struct wire *wire_new(const struct kube_config *config, struct token *token, const char *user_agent,
	long max_connections);
void wire_free(struct wire *w); /* every exchange must have been freed; accepts NULL */

/* Never NULL. Trouble is told by the exchange, once it is done. */
struct exchange *wire_start(struct wire *w, const struct request *r);

/* Moves bytes for at most timeout_ms; returns as soon as something arrived or an exchange is done.
 */
void wire_turn(struct wire *w, int timeout_ms);

/* The owner of an exchange that got bytes or ended since it was last returned; NULL: none. */
void *wire_next_news(struct wire *w);

/* wire_turn also returns when fd is readable (-1: none) or a signal arrives. wire_was_called
 * returns whether that is why it did. */
void wire_listen(struct wire *w, int fd);
bool wire_was_called(const struct wire *w);

/* Closes all connections once no exchange exists, so that the next one begins with a new one. */
void wire_reset(struct wire *w);

/* Aborts it if it is under way. Accepts NULL. */
void exchange_free(struct exchange *x);

#endif
