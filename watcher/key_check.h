/* Schedules the reconciles in which api-svc checks that gateways can fetch their token issuers'
 * keys (ADR 103). It does no I/O.
 *
 * The APIs of a namespace that have the same issuers (status.issuersHash) form a group. A check is
 * requested for:
 * - one API of each group every KEY_CHECK_EVERY_S, in turn;
 * - an API that has changed, because its first fetch may time out after its pod is ready;
 * - all APIs of a group, when the reason of one API's condition KeysAvailable changes.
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
