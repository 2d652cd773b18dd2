#include "lib/kube/watch.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/kube/client.h"
#include "lib/kube/feed.h"
#include "lib/kube/kube.h"
#include "lib/kube/wire.h"

enum {
	MAX_WATCHES = 16 * 1024, /* each has a connection */
	DENIALS = 5,		 /* in a row: about a second */
};

struct kube_watch {
	struct kube *kube;
	struct wire *wire;
	struct arena *own;   /* what lives as long as the set */
	struct arena *event; /* one object at a time */
	struct feed *feeds;
	int64_t due_us;	       /* before then, only feeds with news need a step */
	bool may_have_trouble; /* false saves the search for it */
};

struct feed *kube_watch_add(
	struct kube_watch *w, const struct watch_spec *spec, size_t number, watch_fn *fn, void *arg)
{
	struct feed *f = malloc(sizeof(*f));
	struct feed **end = &w->feeds;

	if (!f)
		abort();
	*f = (struct feed){ .kube = w->kube,
		.wire = w->wire,
		.arena = w->event,
		.tuning = &feed_default_tuning,
		.spec = *spec,
		.index = number,
		.fn = fn,
		.arg = arg };
	feed_init(f);
	w->due_us = 0;
	while (*end)
		end = &(*end)->next;
	return *end = f;
}

void kube_watch_remove(struct kube_watch *w, struct feed *f)
{
	struct feed **at = &w->feeds;

	while (*at != f)
		at = &(*at)->next;
	*at = f->next;
	feed_fini(f);
	free(f);
}

struct kube_watch *kube_watch_new(
	struct kube *k, const struct watch_spec *specs, size_t n, watch_fn *fn, void *arg)
{
	struct arena *own = arena_new();
	struct kube_watch *w = arena_alloc(own, sizeof(*w));

	w->own = own;
	w->event = arena_new();
	w->kube = k;
	w->wire = wire_new(&k->config, &k->token, k->user_agent, MAX_WATCHES);
	for (size_t i = 0; i < n; i++) {
		struct watch_spec spec = specs[i];

		spec.selector = arena_dup(own, spec.selector);
		spec.ns = arena_dup(own, spec.ns);
		(void)kube_watch_add(w, &spec, i, fn, arg);
	}
	return w;
}

void kube_watch_free(struct kube_watch *w)
{
	if (!w)
		return;
	while (w->feeds)
		kube_watch_remove(w, w->feeds);
	wire_free(w->wire);
	arena_free(w->event);
	arena_free(w->own);
}

void watch_tune(struct kube_watch *w, const struct feed_tuning *tuning)
{
	for (struct feed *f = w->feeds; f; f = f->next)
		f->tuning = tuning;
	w->due_us = 0;
}

bool kube_watch_is_denied(const struct feed *f)
{
	return f->trouble.code == ERR_DENIED && f->failures >= DENIALS;
}

/* The RoleBinding of a namespace may be younger than what the API server has in its cache. */
static bool has_trouble(const struct feed *f)
{
	if (f->spec.ns && f->trouble.code == ERR_DENIED)
		return kube_watch_is_denied(f);
	return f->trouble.code != ERR_NONE;
}

static int wait_ms(const struct kube_watch *w, int64_t deadline_us)
{
	const int64_t until = w->due_us < deadline_us ? w->due_us : deadline_us;
	const int64_t left = until - kube_now_us(w->kube);

	return left > 0 ? (int)((left + 999) / 1000) : 0;
}

static unsigned int step(struct kube_watch *w, struct feed *f)
{
	const unsigned int delivered = feed_step(f);

	if (feed_due_us(f) < w->due_us)
		w->due_us = feed_due_us(f);
	w->may_have_trouble = w->may_have_trouble || has_trouble(f);
	return delivered;
}

/* The watcher has a feed for each namespace, and most are quiet. */
static unsigned int feeds_step(struct kube_watch *w)
{
	unsigned int delivered = 0;

	for (struct feed *f; (f = wire_next_news(w->wire));)
		delivered += step(w, f);
	if (kube_now_us(w->kube) < w->due_us)
		return delivered;
	w->due_us = INT64_MAX;
	w->may_have_trouble = false;
	for (struct feed *f = w->feeds; f; f = f->next)
		delivered += step(w, f);
	return delivered;
}

bool kube_watch_run(struct kube_watch *w, int timeout_ms, struct err *err)
{
	int64_t deadline_us = kube_now_us(w->kube) + timeout_ms * 1000LL;
	unsigned int delivered = 0;

	(void)err;
	wire_listen(w->wire, w->kube->listen);
	do {
		wire_turn(w->wire, wait_ms(w, deadline_us));
		delivered += feeds_step(w);
	} while (delivered == 0 && !wire_was_called(w->wire) && kube_now_us(w->kube) < deadline_us);
	return true;
}

void kube_watch_relist(struct kube_watch *w)
{
	for (struct feed *f = w->feeds; f; f = f->next)
		f->restart = true;
	w->due_us = 0;
}

bool kube_watch_synced(const struct kube_watch *w)
{
	for (struct feed *f = w->feeds; f; f = f->next)
		if (!f->synced)
			return false;
	return true;
}

const char *kube_watch_error(const struct kube_watch *w)
{
	for (struct feed *f = w->feeds; f && w->may_have_trouble; f = f->next)
		if (has_trouble(f))
			return f->trouble.msg;
	return NULL;
}
