/* How long the watcher holds change events back. */
#ifndef WATCHER_DELAYS_H
#define WATCHER_DELAYS_H

enum {
	INDEX_PATIENCE_MS = 150,      /* how long record and child may disagree */
	INDEX_COMPANY_MS = 5000,      /* how long the address and the notes of an object that is not
					 Ready wait for other news, such as the end of a build */
	INDEX_PORTAL_MS = 1000,	      /* between the change events of two APIs when the portal is
					 installed or removed: each may replace its gateway */
	INDEX_PORTAL_FIRST_MS = 5000, /* before the first: security-svc changes the default Security
					 for it, and one rollout does for both. Nor is a ConfigMap
					 that was deleted by mistake gone for longer */
	INDEX_TOMBSTONE_MS =
		60 * 1000, /* a replica that does not lead remembers the dead for so long */
};

#endif
