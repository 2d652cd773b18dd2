/* A plan as text, for golden files and comparisons. */
#ifndef TESTS_SUPPORT_PLAN_JSON_H
#define TESTS_SUPPORT_PLAN_JSON_H

struct arena;
struct plan;

/* Returns the whole plan as canonical JSON. */
char *plan_json(struct arena *a, const struct plan *p);

#endif
