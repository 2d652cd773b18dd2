/* Paces the rebuild and rollout of APIs after an upgrade of the operator. An API is outdated if its
 * status names other base images than the current ones. Internal to the watcher's pure part.
 *
 * Only a few APIs are upgraded at a time, and users' edits count against the same slots. If a
 * previously ready gateway does not become ready again in time, the upgrade pauses, unless its API
 * is invalid or its image has no documents. A standby replica tracks the same state, so the
 * upgrade's progress is lost only if all watchers restart.
 */
#ifndef WATCHER_UPGRADE_H
#define WATCHER_UPGRADE_H

struct index;
struct json;
struct root;

enum {
	UPGRADE_SLOTS = 10,
	UPGRADE_BUILDS = 3, /* of the four build slots, one stays free for users */
	UPGRADE_TICK_MS = 50,
	/* Requests are repeated, because an old api-svc may consume one. */
	UPGRADE_REPEAT_MS = 5000,
	UPGRADE_EDIT_MS = 30 * 1000,	 /* how long an edit that is not ready holds a slot */
	UPGRADE_TIMEOUT_MS = 180 * 1000, /* covers a build and a Deployment's progress deadline */
};

void upgrade_read(struct index *ix, struct root *r, const struct json *api);

/* Requests the next reconciles. Returns false if no upgrade is in progress. */
bool upgrade_tick(struct index *ix);

#endif
