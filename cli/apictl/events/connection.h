/* Connects to NATS with the environment variables of a subscriber, or else as user `observer`
 * through kubectl port-forward. */
#ifndef CLI_APICTL_EVENTS_CONNECTION_H
#define CLI_APICTL_EVENTS_CONNECTION_H

#include <sys/types.h>

#include "lib/base/attr.h"

struct args;
struct bus;
struct err;

struct buslink {
	struct bus *bus;
	pid_t kubectl; /* 0 without a tunnel */
	int output;    /* kubectl's output; closing it would end kubectl */
};

/* Opens a zero-initialized link. Call buslink_close even after a failure. */
bool buslink_open(struct buslink *l, const struct args *args, struct err *err) MUST_CHECK;
void buslink_close(struct buslink *l);

#endif
