/* How a gateway's pod ends: it accepts connections until nothing routes to it, and then lets open
 * calls and streams finish. */
#ifndef API_SVC_POD_SHUTDOWN_H
#define API_SVC_POD_SHUTDOWN_H

struct inputs;
struct pod;

struct shutdown {
	int accept_s;
	int drain_s;
};

struct shutdown shutdown_of(const struct inputs *in);

/* Returns how long a rollout waits for a deleted pod at most. Only long calls and streams outlast
 * that. */
int shutdown_awaited_s(const struct inputs *in);

/* Warns if a variable overrides spec.drainSeconds. */
void shutdown_read(struct inputs *in);

/* Sets the gateway's variables and the pod's grace period. */
void shutdown_fill(const struct inputs *in, struct pod *pod);

#endif
