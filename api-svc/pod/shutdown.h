/* Configures the graceful shutdown of a gateway's pod. The pod accepts connections for accept_s
 * seconds, until nothing routes to it. Open requests and streams then get drain_s seconds to
 * finish. */
#ifndef API_SVC_POD_SHUTDOWN_H
#define API_SVC_POD_SHUTDOWN_H

struct inputs;
struct pod;

struct shutdown {
	int accept_s;
	int drain_s;
};

struct shutdown shutdown_of(const struct inputs *in);

/* Returns the maximum time that a rollout waits for a terminating pod. A pod with long requests or
 * streams may keep draining after that. */
int shutdown_awaited_s(const struct inputs *in);

/* Warns if a variable overrides spec.drainSeconds. */
void shutdown_read(struct inputs *in);

/* Sets the gateway's variables and the pod's grace period. */
void shutdown_fill(const struct inputs *in, struct pod *pod);

#endif
