#include "portal/server/fetch.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/http/http.h"

enum {
	TIMEOUT_MS = 5000,
	MAX_BODY = 256 * 1024,
	CACHE_SIZE = 4, /* in responses */
	US_PER_MS = 1000,
	US_PER_S = 1000 * US_PER_MS,
};

struct cached {
	struct arena *arena; /* NULL if the slot is free */
	const char *url;
	const char *ca;
	const char *body;
	size_t n;
	int64_t since_us;
};

struct fetcher {
	struct clock_ops clock;
	size_t in_flight; /* requests to the OpenID provider */
	/* The user of each console call in progress, or NULL for a free slot. */
	const char *console_users[FETCH_MAX_CONSOLE];
	struct cached cached[CACHE_SIZE];
	size_t next; /* the cache slot to be replaced next */
};

struct fetcher *fetcher_new(struct clock_ops clock)
{
	struct fetcher *x = calloc(1, sizeof(*x));

	if (!x)
		abort();
	x->clock = clock;
	return x;
}

void fetcher_free(struct fetcher *x)
{
	if (!x)
		return;
	for (struct cached *entry = x->cached; entry < x->cached + CACHE_SIZE; entry++)
		arena_free(entry->arena);
	free(x);
}

/* ---- the response cache ---- */

static bool cache_find(const struct fetcher *x, struct arena *a, struct txn_fetch *f)
{
	const int64_t now_us = x->clock.monotonic_us(x->clock.self);

	for (const struct cached *entry = x->cached; entry < x->cached + CACHE_SIZE; entry++) {
		if (!entry->arena || !str_eq(entry->url, f->url) || !str_eq(entry->ca, f->ca) ||
			now_us - entry->since_us > (int64_t)f->max_age_s * US_PER_S)
			continue;
		f->status = 200;
		f->body = arena_dupn(a, entry->body, entry->n);
		f->body_n = entry->n;
		return true;
	}
	return false;
}

static void cache_store(struct fetcher *x, const struct txn_fetch *f)
{
	struct cached *entry = &x->cached[x->next];

	x->next = (x->next + 1) % CACHE_SIZE;
	arena_free(entry->arena);
	entry->arena = arena_new();
	entry->url = arena_dup(entry->arena, f->url);
	entry->ca = arena_dup(entry->arena, f->ca);
	entry->body = arena_dupn(entry->arena, f->body, f->body_n);
	entry->n = f->body_n;
	entry->since_us = x->clock.monotonic_us(x->clock.self);
}

/* ---- requests ---- */

static void fail(struct txn_fetch *f, const char *why)
{
	f->status = 0;
	f->body = why;
	f->body_n = strlen(why);
}

static void send_request(const struct fetcher *x, struct arena *a, struct txn_fetch *f)
{
	const struct http_options options = { .agent = "portal-svc",
		.timeout_ms = TIMEOUT_MS,
		.max_body = MAX_BODY,
		.ca = f->ca,
		.insecure = f->any_certificate,
		.gives_way = true };
	const int64_t since_us = x->clock.monotonic_us(x->clock.self);
	/* The default headers. The second slot is for Authorization, and NULL ends the list. */
	const char *headers[] = { "Accept: application/json", NULL, NULL };
	/* Messages omit the query, which can have an API key. */
	const struct http_request q = { .whom = arena_dupn(a, f->url, strcspn(f->url, "?")),
		.url = f->url,
		.method = f->method,
		.head = str_eq(f->method, "HEAD"),
		.plain_http = f->plain_http,
		.headers = f->headers ? f->headers : headers,
		.body = f->form,
		.body_n = f->form_n };
	AUTO(http_auto) struct http *http = http_new(&options);
	struct http_response r;
	struct err err;

	if (f->authorization)
		headers[1] = arena_printf(a, "Authorization: %s", f->authorization);
	if (!http) {
		fail(f, "cannot initialize libcurl");
	} else if (!http_ask(a, http, &q, &r, &err)) {
		fail(f, arena_dup(a, err.msg));
		f->is_too_large = r.body.overflow;
		f->is_timeout = err.code == ERR_TIMEOUT;
	} else {
		f->status = (int)r.status;
		f->body = r.body.ptr;
		f->body_n = r.body.len;
		f->lines = r.headers;
	}
	f->took_ms = (int)((x->clock.monotonic_us(x->clock.self) - since_us) / US_PER_MS);
}

/* Sends a request from the portal's API console. Concurrent requests are limited both in total and
 * for each user. */
static void console_call(struct fetcher *x, struct arena *a, struct txn_fetch *f)
{
	const char **slot = NULL;
	size_t user_calls = 0;

	for (size_t i = 0; i < FETCH_MAX_CONSOLE; i++) {
		if (str_eq(x->console_users[i], f->console_user))
			user_calls++;
		if (!x->console_users[i])
			slot = &x->console_users[i];
	}
	if (!slot || user_calls >= FETCH_MAX_CONSOLE_USER) {
		fail(f, "too many calls from the portal's pages at the same time: try again");
		f->is_over_limit = true;
		return;
	}
	/* Hold the slot meanwhile, because other handlers run while send_request waits. */
	*slot = f->console_user;
	send_request(x, a, f);
	*slot = NULL;
}

static void fetch(void *self, struct arena *a, struct txn_fetch *f)
{
	struct fetcher *x = self;
	const bool is_cacheable = f->max_age_s > 0 && !f->form && !f->authorization;

	if (f->console_user) {
		console_call(x, a, f);
		return;
	}
	if (is_cacheable && cache_find(x, a, f))
		return;
	if (x->in_flight >= FETCH_MAX) {
		fail(f, "too many requests to other servers at the same time: try again");
		return;
	}
	x->in_flight++;
	send_request(x, a, f);
	x->in_flight--;
	if (is_cacheable && f->status == 200)
		cache_store(x, f);
}

struct fetch_ops fetch_ops(struct fetcher *x)
{
	return (struct fetch_ops){ x, fetch };
}
