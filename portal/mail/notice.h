/* A handler queues a notice to have a mail sent. Notices become mails after the response (see
 * compose.h).
 *
 * A notice is {kind, user, users, api, application, name, owner, plan, reason, approved, status}.
 * `user` has requested a plan, and `users` are to be told of a decision, a hold or a block.
 */
#ifndef PORTAL_MAIL_NOTICE_H
#define PORTAL_MAIL_NOTICE_H

#define NOTICE_REQUEST "request"
#define NOTICE_DECISION "decision"
#define NOTICE_HOLD "hold"
#define NOTICE_BLOCK "block"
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

/* Notifies the subscriber that a block has begun or ended. Call it after changing the status. */
void notice_block(struct txn *t, const struct application *app, const struct subscription *s);

#endif
