/* Paces the reconciles of APIs whose status names other images of the operator than the present
 * ones. Each of them is built and rolled out anew. Internal to the watcher's pure part.
 *
 * A few APIs are upgraded at a time, and users' edits take slots from them. While a gateway that
 * was ready has not become ready again in time, no further API is upgraded. A standby keeps the
 * same state, so only a restart of all watchers forgets it.
 */
#ifndef WATCHER_UPGRADE_H
#define WATCHER_UPGRADE_H

#include <stdbool.h>

struct index;
struct json;
struct root;

enum {
	UPGRADE_SLOTS = 10,
	UPGRADE_BUILDS = 3, /* of the four build slots, one stays free for users */
	UPGRADE_TICK_MS = 50,
	UPGRADE_REPEAT_MS = 5000,    /* an api-svc of the old version may have taken a request */
	UPGRADE_EDIT_MS = 30 * 1000, /* how long an edit that is not ready holds a slot */
	UPGRADE_PATIENCE_MS = 180 * 1000, /* a build, and a Deployment's progress deadline */
};

void upgrade_read(struct index *ix, struct root *r, const struct json *api);

/* Returns false while there is no upgrade. */
bool upgrade_tick(struct index *ix);

#endif
