/* Requests the checks of issuer keys (ADR 103). Internal to the watcher's pure part.
 *
 * The APIs of a namespace that have the same status.issuersHash are a group. A check goes to
 *   - one API of each group every KEY_CHECK_EVERY_S, in turn;
 *   - an API that has changed: a first fetch may time out after its pod is ready;
 *   - all APIs of a group, when condition KeysAvailable of one of them changes its reason.
 */
#ifndef WATCHER_KEY_CHECK_H
#define WATCHER_KEY_CHECK_H

struct index;
struct json;
struct root;

enum {
	KEY_CHECK_EVERY_S = 300, /* as often as gateways fetch keys */
	KEY_CHECK_DELAY_S = 20,	 /* after a change */
	KEY_CHECKS_PER_S = 50,	 /* limits the checks that follow a change */
};

void key_check_read(struct index *ix, struct root *r, const struct json *api);
void key_check_tick(struct index *ix);

#endif
