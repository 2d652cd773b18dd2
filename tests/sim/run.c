#include "tests/sim/run.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/check.h"
#include "tests/sim/controllers.h"
#include "tests/sim/gateways.h"
#include "tests/sim/process.h"
#include "tests/sim/releases.h"

static const struct {
	enum role role;
	const char *name;
} replicas[] = {
	{ ROLE_WATCHER, "watcher-0" },
	{ ROLE_WATCHER, "watcher-1" },
	{ ROLE_API, "api-svc-0" },
	{ ROLE_API, "api-svc-1" },
	{ ROLE_BUILDER, "builder-svc-0" },
	{ ROLE_BUILDER, "builder-svc-1" },
	{ ROLE_SECURITY, "security-svc-0" },
	{ ROLE_SECURITY, "security-svc-1" },
	{ ROLE_RATELIMIT, "ratelimit-svc-0" },
	{ ROLE_RATELIMIT, "ratelimit-svc-1" },
	{ ROLE_ENDPOINT, "endpoint-svc-0" },
	{ ROLE_ENDPOINT, "endpoint-svc-1" },
};

static void on_change(void *arg, const struct change *c)
{
	struct sim *s = arg;

	check_change(s, c);
	controllers_see(s, c);
	gateways_see(s, c);
	releases_see(s, c);
}

struct sim *sim_new(uint64_t script, uint64_t seed, const struct trouble *t, bool trace)
{
	struct sim *s = calloc(1, sizeof(*s));

	if (!s)
		abort();
	s->arena = arena_new();
	s->seed = seed;
	s->script = script;
	s->trace = trace;
	s->trouble = *t;
	s->chance.state = seed * 2;
	s->ids.state = seed * 2 + 1;
	s->now_us = INT64_C(1795435200) * US_PER_S; /* 2026-11-23T12:00:00Z */
	store_init(&s->store, s->arena);
	s->store.now_us = s->now_us;
	s->store.on_change = on_change;
	s->store.arg = s;
	js_init(&s->bus, s->arena);
	for (size_t i = 0; i < ARRAY_LEN(replicas); i++)
		s->processes[s->n_processes++] = process_new(s, replicas[i].role, replicas[i].name);
	return s;
}

void sim_free(struct sim *s)
{
	if (!s)
		return;
	for (size_t i = 0; i < s->n_processes; i++)
		process_free(s->processes[i]);
	arena_free(s->arena);
	free(s);
}

/* ---- one step ---- */

static struct process *next_process(struct sim *s, int64_t *ret_due)
{
	struct process *next = NULL;
	/* Of several that could go at the same time, another one goes first each time. */
	size_t first = s->steps % s->n_processes;

	*ret_due = INT64_MAX;
	for (size_t i = 0; i < s->n_processes; i++) {
		struct process *p = s->processes[(first + i) % s->n_processes];
		int64_t due = process_due_us(p);

		if (due < *ret_due) {
			*ret_due = due;
			next = p;
		}
	}
	return next;
}

static void advance(struct sim *s, int64_t to_us)
{
	if (to_us > s->now_us)
		s->now_us = to_us;
	s->store.now_us = s->now_us;
}

bool sim_run(struct sim *s, int64_t until_us)
{
	while (!*s->violation) {
		int64_t due;
		struct process *p = next_process(s, &due);
		struct task *t = s->tasks.n > 0 ? s->tasks.at[0] : NULL;

		if ((t ? t->due_us : INT64_MAX) >= until_us && due >= until_us) {
			advance(s, until_us);
			return true;
		}
		s->steps++;
		if (t && t->due_us <= due) {
			advance(s, t->due_us);
			t = sim_take_task(s);
			t->run(s, t);
		} else {
			advance(s, due);
			process_step(p);
		}
	}
	return false;
}
