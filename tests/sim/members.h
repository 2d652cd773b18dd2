/* The invariants of APIs that join, change and leave SharedGateways. */
#ifndef TESTS_SIM_MEMBERS_H
#define TESTS_SIM_MEMBERS_H

struct change;
struct sim;

/* Checks that no write takes an API from its callers. Its Service moves only to pods that serve it,
 * and the gateway that the Service selects does not drop it. */
void members_check_change(struct sim *s, const struct change *c);

/* Checks that each API is served by the gateway that it names, and by no other. */
void members_check_quiet(struct sim *s);

#endif
