/* The invariant that no child is written from older inputs than its previous write. */
#ifndef TESTS_SIM_INPUTS_H
#define TESTS_SIM_INPUTS_H

struct arena;
struct json;
struct plan;
struct sim;

/* Remembers the plan of a reconcile for as long as its arena lasts. */
void inputs_note_plan(struct sim *s, const struct plan *p);

/* Checks an apply that has changed `child`. The arena identifies the reconcile. */
void inputs_check_write(struct sim *s, const struct arena *a, const struct json *child);

#endif
