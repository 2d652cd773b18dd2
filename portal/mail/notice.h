/* A handler queues a notice to have a mail sent. Notices become mails after the response (see
 * compose.h).
 *
 * A notice is {kind, user, api, application, name, owner, plan, reason, approved}. `user` is the
 * person who requested a plan, or who is to be told of a decision or a hold.
 */
#ifndef PORTAL_MAIL_NOTICE_H
#define PORTAL_MAIL_NOTICE_H

#define NOTICE_REQUEST "request"
#define NOTICE_DECISION "decision"
#define NOTICE_HOLD "hold"
#define NOTICE_SUSPENSION "suspension" /* a notice without a reason means "resumed" */
#define NOTICE_QUOTA "quota"	       /* has the members of total_quota_alert */
#define NOTICE_EXPIRY "expiry"	       /* triggers a search for keys that expire soon */

struct application;
struct subscription;
struct txn;

/* Notifies the publishers that the caller has requested a plan that needs approval. */
void notice_request(struct txn *t, const struct application *app, const struct subscription *s);

/* Notifies the subscriber of a publisher's decision. Call it after subscription_decide. */
void notice_decision(struct txn *t, const struct application *app, const struct subscription *s);

/* Notifies the subscriber and the publishers that the portal has put an active subscription on
 * hold. */
void notice_hold(struct txn *t, const struct application *app, const struct subscription *s);

/* Returns the user who gets mail about a subscription, or NULL if none is known. That is the owner
 * or, for a group, the member who made the last request. */
const char *notice_recipient(const struct application *app, const struct subscription *s);

#endif
