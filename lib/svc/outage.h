/* Tracks outages of the message bus, and logs one error per outage however often the loop retries.
 *
 * A service reads the bus password from its environment, which is set when its container starts. If
 * the bus refuses that password for OUTAGE_REFUSED_MS, the Secret must contain a newer one. The
 * process then exits, so that the kubelet restarts it with the new password.
 */
#ifndef LIB_SVC_OUTAGE_H
#define LIB_SVC_OUTAGE_H

#include <stdint.h>

#include "lib/base/attr.h"

struct outage {
	bool lasts;
	bool logged;
	bool refused;
	int64_t since_us;
	int64_t refused_us; /* when the refusals began */
};

enum {
	OUTAGE_LOG_MS = 1000, /* a shorter outage is not logged */
	OUTAGE_REFUSED_MS = 10 * 1000,
};

/* Records a failed attempt to reach the bus. `refused` means that the bus rejected the password.
 * Returns false if the process should exit. */
MUST_CHECK bool outage_goes_on(struct outage *o, const char *why, bool refused, int64_t now_us);

/* Records that the bus is reachable. */
void outage_ends(struct outage *o, int64_t now_us);

#endif
