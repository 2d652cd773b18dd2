#include "watcher/secrets.h"

#include <stdio.h>

#include "lib/base/str.h"
#include "watcher/graph.h"
#include "watcher/loop.h"

enum {
	VERSION_SIZE = 64,
};

struct space {
	UT_hash_handle hh;
	struct secrets *secrets;
	struct feed *feed; /* NULL until the next step */
	bool is_wanted;
	bool is_listed;
	char ns[];
};

struct secrets {
	struct kube_watch *set;
	struct loop *turn;
	size_t number;
	struct space *spaces;
	bool has_work;		    /* a watch is to start or stop, or a list is under way */
	char version[VERSION_SIZE]; /* of the last list */
};

static void on_event(void *arg, size_t number, enum watch_event event, const struct json *json,
	const char *version)
{
	struct space *x = arg;
	struct secrets *s = x->secrets;

	if (json) {
		loop_on_event(s->turn, number, event, json, version);
		return;
	}
	s->has_work = true;
	x->is_listed = event == WATCH_SYNCED;
	if (!x->is_listed) {
		index_namespace_list_begins(s->turn->index, KIND_SECRET, x->ns);
		return;
	}
	index_namespace_list_ended(s->turn->index, KIND_SECRET, x->ns, version);
	(void)snprintf(s->version, sizeof(s->version), "%s", version);
}

/* NOLINTNEXTLINE(readability-function-size): the statements are those of uthash's macros */
void secrets_want(struct secrets *s, const char *ns, bool is_wanted)
{
	struct space *x = NULL;

	HASH_FIND_STR(s->spaces, ns, x);
	if (!x) {
		x = calloc(1, sizeof(*x) + strlen(ns) + 1);
		if (!x)
			abort();
		x->secrets = s;
		memcpy(x->ns, ns, strlen(ns) + 1);
		HASH_ADD_STR(s->spaces, ns, x);
	}
	x->is_wanted = is_wanted || str_eq(ns, s->turn->ns);
	s->has_work = true;
}

static void space_start(struct secrets *s, struct space *x)
{
	size_t n;
	struct watch_spec spec = loop_watches(&n)[s->number];

	spec.ns = x->ns;
	x->feed = kube_watch_add(s->set, &spec, s->number, on_event, x);
}

/* An empty list makes the index forget the namespace's Secrets. */
static void space_stop(struct secrets *s, struct space *x)
{
	if (x->feed)
		kube_watch_remove(s->set, x->feed);
	index_namespace_list_begins(s->turn->index, KIND_SECRET, x->ns);
	index_namespace_list_ended(s->turn->index, KIND_SECRET, x->ns, s->version);
	HASH_DEL(s->spaces, x);
	free(x);
}

void secrets_step(struct secrets *s, bool namespaces_are_known)
{
	bool are_listed = namespaces_are_known;
	struct space *x;
	struct space *next;

	if (!s->has_work)
		return;
	HASH_ITER(hh, s->spaces, x, next)
	{
		if (!x->is_wanted) {
			space_stop(s, x);
			continue;
		}
		if (!x->feed)
			space_start(s, x);
		are_listed = are_listed && (x->is_listed || kube_watch_is_denied(x->feed));
	}
	s->has_work = !are_listed;
	if (are_listed)
		loop_on_event(s->turn, s->number, WATCH_SYNCED, NULL, s->version);
}

struct secrets *secrets_new(struct kube_watch *set, struct loop *turn, size_t number)
{
	struct secrets *s = calloc(1, sizeof(*s));

	if (!s)
		abort();
	*s = (struct secrets){ .set = set, .turn = turn, .number = number };
	secrets_want(s, turn->ns, true);
	return s;
}

void secrets_free(struct secrets *s)
{
	struct space *x = s ? s->spaces : NULL;

	if (s)
		HASH_CLEAR(hh, s->spaces);
	while (x) {
		struct space *next = x->hh.next;

		free(x);
		x = next;
	}
	free(s);
}
