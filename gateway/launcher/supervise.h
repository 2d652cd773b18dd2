/* The launcher as PID 1 of the container: starts nginx, passes signals on, reaps, ends with it.
 *
 *   SIGTERM   Kubernetes' wish to stop. Requests are still taken for pre_stop_s, since endpoints
 * and load balancers learn of the end at the same time; answers then end their connections. After
 * that nginx finishes what it has (SIGQUIT) within drain_s. A second SIGTERM, or SIGINT, ends at
 * once.
 *   SIGQUIT   the same without the delay
 *   SIGHUP    nginx.conf is written anew and nginx reads its files again. For a second before,
 * answers end their connections, so that clients reconnect to the new workers. A change of the
 * mounted certificates (mounted.h) does the same.
 */
#ifndef GATEWAY_LAUNCHER_SUPERVISE_H
#define GATEWAY_LAUNCHER_SUPERVISE_H

#include <stdint.h>
#include <sys/types.h>

struct mounted;
struct settings;

/* Starts nginx with the prepared configuration; -1 when that cannot be done. */
pid_t supervise_start(const struct settings *s);

/* Until nginx ends; returns its exit status. mounted was read before nginx.conf was written. */
int supervise(const struct settings *s, pid_t nginx, const struct mounted *mounted);

/* Blocks the signals above, so that none is lost before supervise waits for them. */
void supervise_block_signals(void);

#endif
