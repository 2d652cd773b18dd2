/* Turns notices (mail/notice.h) into mails in the background, and passes the mails to the outbox
 * for sending. */
#ifndef PORTAL_SERVER_MAILER_H
#define PORTAL_SERVER_MAILER_H

#include "lib/base/clock.h"
#include "lib/kube/ops.h"

struct json;
struct mailer;
struct outbox;
struct portal;

struct mailer *mailer_new(
	struct portal *portal, struct kube_ops kube, struct clock_ops clock, struct outbox *outbox);
void mailer_free(struct mailer *m); /* accepts NULL */

void mailer_add(struct mailer *m, const struct json *notice);

/* Continues composing mails. A new run starts only if may_begin is true, so pass false until the
 * portal's cache is filled. Returns whether a run is waiting for the API server. */
bool mailer_turn(struct mailer *m, bool may_begin);

#endif
