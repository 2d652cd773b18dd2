#include "watcher/namespaced.h"

#include <stdio.h>

#include "watcher/graph.h"
#include "watcher/loop.h"

enum {
	VERSION_SIZE = 64,
};

struct ns_watch {
	UT_hash_handle hh;
	struct namespaced *all;
	struct feed *feed; /* NULL until the next step */
	bool is_wanted;
	bool is_listed;
	char ns[];
};

struct namespaced {
	struct kube_watch *set;
	struct loop *loop;
	size_t number;
	enum kind kind;
	struct ns_watch *watches;
	bool has_work;		    /* a watch must start or stop, or a list is in progress */
	char version[VERSION_SIZE]; /* the resourceVersion of the last list */
};

/* Passes an object's event on to the main loop. An event without an object marks the beginning or
 * the end of one namespace's list, and goes only to the index. */
static void on_event(void *arg, size_t number, enum watch_event event, const struct json *json,
	const char *version)
{
	struct ns_watch *x = arg;
	struct namespaced *s = x->all;

	if (json) {
		loop_on_event(s->loop, number, event, json, version);
		return;
	}
	s->has_work = true;
	x->is_listed = event == WATCH_SYNCED;
	if (!x->is_listed) {
		index_namespace_list_begins(s->loop->index, s->kind, x->ns);
		return;
	}
	index_namespace_list_ended(s->loop->index, s->kind, x->ns, version);
	(void)snprintf(s->version, sizeof(s->version), "%s", version);
}

/* NOLINTNEXTLINE(readability-function-size): the statements are those of uthash's macros */
void namespaced_want(struct namespaced *s, const char *ns, bool is_wanted)
{
	struct ns_watch *x = NULL;

	HASH_FIND_STR(s->watches, ns, x);
	if (is_wanted == (x && x->is_wanted))
		return;
	if (!x) {
		x = calloc(1, sizeof(*x) + strlen(ns) + 1);
		if (!x)
			abort();
		x->all = s;
		memcpy(x->ns, ns, strlen(ns) + 1);
		HASH_ADD_STR(s->watches, ns, x);
	}
	x->is_wanted = is_wanted;
	s->has_work = true;
}

static void ns_watch_start(struct namespaced *s, struct ns_watch *x)
{
	size_t n;
	struct watch_spec spec = loop_watches(&n)[s->number];

	spec.ns = x->ns;
	x->feed = kube_watch_add(s->set, &spec, s->number, on_event, x);
}

/* Stops a watch, and reports an empty list so that the index forgets the namespace's objects. */
static void ns_watch_stop(struct namespaced *s, struct ns_watch *x)
{
	if (x->feed)
		kube_watch_remove(s->set, x->feed);
	index_namespace_list_begins(s->loop->index, s->kind, x->ns);
	index_namespace_list_ended(s->loop->index, s->kind, x->ns, s->version);
	HASH_DEL(s->watches, x);
	free(x);
}

void namespaced_step(struct namespaced *s, bool namespaces_are_known)
{
	bool are_listed = namespaces_are_known;
	struct ns_watch *x;
	struct ns_watch *next;

	/* Return if there is nothing to do. A relist without any watches is the exception: no event
	 * would end it, so the code below must. */
	if (!s->has_work && (s->watches || !(s->loop->relisting & 1U << s->number)))
		return;
	HASH_ITER(hh, s->watches, x, next)
	{
		if (!x->is_wanted) {
			ns_watch_stop(s, x);
			continue;
		}
		if (!x->feed)
			ns_watch_start(s, x);
		are_listed = are_listed && (x->is_listed || kube_watch_is_denied(x->feed));
	}
	s->has_work = !are_listed;
	if (are_listed)
		loop_on_event(s->loop, s->number, WATCH_SYNCED, NULL, s->version);
}

struct namespaced *namespaced_new(struct kube_watch *set, struct loop *loop, size_t number)
{
	struct namespaced *s = calloc(1, sizeof(*s));
	size_t n;

	if (!s)
		abort();
	*s = (struct namespaced){ .set = set,
		.loop = loop,
		.number = number,
		.kind = loop_watches(&n)[number].kind,
		.has_work = true };
	return s;
}

void namespaced_free(struct namespaced *s)
{
	struct ns_watch *x = s ? s->watches : NULL;

	if (s)
		HASH_CLEAR(hh, s->watches);
	while (x) {
		struct ns_watch *next = x->hh.next;

		free(x);
		x = next;
	}
	free(s);
}
