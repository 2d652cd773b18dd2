/* A company edits the hosts of its SharedGateway and of two members that both have the path "/". */
#ifndef TESTS_SIM_HOSTS_H
#define TESTS_SIM_HOSTS_H

#include <stdint.h>

#define HOSTS_CONTESTED "shop.example" /* both members compete for this host */

struct change;
struct sim;

/* Plans the edits, of which some come before end_us. Returns the time of the last one. */
int64_t hosts_plan(struct sim *s, int64_t end_us);

/* Checks that no member offers a new host while a pod of its gateway has an older list. */
void hosts_check_change(struct sim *s, const struct change *c);

#endif
