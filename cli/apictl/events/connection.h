/* A connection to the message bus: with a subscriber's variables, or else as user `observer`
 * through kubectl port-forward. */
#ifndef CLI_APICTL_EVENTS_CONNECTION_H
#define CLI_APICTL_EVENTS_CONNECTION_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/base/attr.h"

struct args;
struct bus;
struct err;

struct buslink {
	struct bus *bus;
	pid_t kubectl; /* 0: no tunnel */
	int output;    /* of kubectl, which ends when it cannot write */
};

/* The link begins as zeros, and is to be closed after a failure too. */
bool buslink_open(struct buslink *l, const struct args *args, struct err *err) MUST_CHECK;
void buslink_close(struct buslink *l);

#endif
