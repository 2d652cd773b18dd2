/* What a request asks to be mailed. Notices become mails after the response: see compose.h.
 *
 * A notice is {kind, user, api, application, name, owner, plan, reason, approved}. Its user made
 * the request, or gets the decision.
 */
#ifndef PORTAL_MAIL_NOTICE_H
#define PORTAL_MAIL_NOTICE_H

#define NOTICE_REQUEST "request"
#define NOTICE_DECISION "decision"
#define NOTICE_SUSPENSION "suspension" /* without a reason: its end */
#define NOTICE_QUOTA "quota"	       /* has the members of total_quota_alert */
#define NOTICE_EXPIRY "expiry"	       /* look for keys that expire soon */

struct application;
struct subscription;
struct txn;

/* The caller has asked for a plan that needs approval. */
void notice_request(struct txn *t, const struct application *app, const struct subscription *s);

/* Call it after subscription_decide. */
void notice_decision(struct txn *t, const struct application *app, const struct subscription *s);

/* The user who gets mail about a subscription: the owner, or for a group the member who made the
 * last request. NULL: not known. */
const char *notice_recipient(const struct application *app, const struct subscription *s);

#endif
