#include "tests/sim/sim.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"

/* ---- what happens at its time: a binary heap ---- */

static bool before(const struct task *x, const struct task *y)
{
	return x->due_us != y->due_us ? x->due_us < y->due_us : x->order < y->order;
}

static void swap(struct vec *v, size_t i, size_t j)
{
	void *x = v->at[i];

	v->at[i] = v->at[j];
	v->at[j] = x;
}

void sim_at(struct sim *s, int64_t due_us, struct task t)
{
	struct task *x = arena_alloc(s->arena, sizeof(*x));
	size_t i = s->tasks.n;

	*x = t;
	x->due_us = due_us;
	x->order = s->order++;
	vec_add(s->arena, &s->tasks, x);
	for (; i > 0 && before(s->tasks.at[i], s->tasks.at[(i - 1) / 2]); i = (i - 1) / 2)
		swap(&s->tasks, i, (i - 1) / 2);
}

struct task *sim_take_task(struct sim *s)
{
	struct task *t = s->tasks.at[0];
	size_t i = 0;

	s->tasks.at[0] = s->tasks.at[--s->tasks.n];
	for (;;) {
		size_t least = i;

		for (size_t child = 2 * i + 1; child <= 2 * i + 2; child++)
			if (child < s->tasks.n && before(s->tasks.at[child], s->tasks.at[least]))
				least = child;
		if (least == i)
			return t;
		swap(&s->tasks, i, least);
		i = least;
	}
}

/* ---- telling ---- */

void sim_trace(struct sim *s, const char *who, const char *fmt, ...)
{
	int64_t us = s->now_us % (INT64_C(100000) * US_PER_S) - INT64_C(35200) * US_PER_S;
	va_list ap;

	if (!s->trace)
		return;
	printf("%11.6f %-16s ", (double)us / US_PER_S, who);
	va_start(ap, fmt);
	(void)vprintf(fmt, ap);
	va_end(ap);
	(void)putchar('\n');
}

void sim_violated(struct sim *s, const char *fmt, ...)
{
	va_list ap;

	if (*s->violation)
		return;
	va_start(ap, fmt);
	(void)vsnprintf(s->violation, sizeof(s->violation), fmt, ap);
	va_end(ap);
	sim_trace(s, "VIOLATION", "%s", s->violation);
}

bool sim_may_be_stalled(const struct sim *s)
{
	return s->trouble.stall > 0 || s->now_us < s->stall_acts_until_us;
}
