/* How long the watcher holds change events back. */
#ifndef WATCHER_DELAYS_H
#define WATCHER_DELAYS_H

enum {
	/* How long a child may differ from its owner's status before that counts as a change. */
	INDEX_PATIENCE_MS = 150,
	/* How long minor changes of an object that is not Ready, such as its address, wait to be
	 * combined with another event, such as the end of a build. */
	INDEX_COMPANY_MS = 5000,
	/* The interval between APIs when the portal is installed or removed, because each may
	 * replace its gateway. */
	INDEX_PORTAL_MS = 1000,
	/* The delay before the first of those APIs. It lets security-svc update the default
	 * Security, so that one rollout covers both changes, and lets the portal restore a
	 * ConfigMap that was deleted by mistake. */
	INDEX_PORTAL_FIRST_MS = 5000,
	/* The interval between two searches for objects that no status records. */
	INDEX_STRAYS_MS = 5000,
	INDEX_TOMBSTONE_MS = 60 * 1000, /* How long a standby replica remembers deleted objects. */
};

#endif
