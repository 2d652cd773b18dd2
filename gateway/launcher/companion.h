/* The processes beside nginx that use the bus: gateway-usage and gateway-quotas, which are one
 * program. A gateway serves without them, and one that ends is started again. */
#ifndef GATEWAY_LAUNCHER_COMPANION_H
#define GATEWAY_LAUNCHER_COMPANION_H

#include <stdint.h>
#include <sys/types.h>

struct settings;

struct companion_process {
	const char *name;
	const char *argument;
	pid_t pid;	  /* 0: it does not run */
	int64_t start_ms; /* monotonic: when it is to be started; -1: not */
};

enum {
	COMPANION_USAGE,
	COMPANION_QUOTAS,
	COMPANIONS,
};

struct companion {
	const struct settings *settings;
	struct companion_process processes[COMPANIONS];
};

/* Before nginx starts: creates the memory that it shares with gateway-quotas. */
void companion_prepare(const struct settings *s);

void companion_init(struct companion *c, const struct settings *s);

/* Starts those that are due. gateway-quotas is due once the gateway has a quota, which nginx
 * announces with SIGIO. */
void companion_run(struct companion *c, int64_t now_ms);

/* When companion_run has to be called again, unless something happens; -1: never. */
int64_t companion_due_ms(const struct companion *c);

/* A child has ended, one of these or another. */
void companion_ended(struct companion *c, pid_t pid, int status, int64_t now_ms);

/* Lets them publish what they have, and kills them after a few seconds. */
void companion_stop(struct companion *c);

#endif
