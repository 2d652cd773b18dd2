/* What a user does in a recorded cluster. */
#ifndef TESTS_SUPPORT_RELEASED_USER_H
#define TESTS_SUPPORT_RELEASED_USER_H

#include "cli/apictl/cli/commands.h"
#include "tests/sim/inside.h"

void user_put(struct sim *s, struct json *body);
void user_put_all(struct sim *s, const char *yaml);
void user_run_apictl(struct sim *s, FILE *out, const char *what,
	bool (*run)(struct cli *, const struct args *, struct err *), struct args args);
void user_put_samples(struct sim *s);

#endif
