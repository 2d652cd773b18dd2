/* Handlers of the pages' own routes: see routes.c. */
#ifndef PORTAL_SITE_HANDLERS_H
#define PORTAL_SITE_HANDLERS_H

struct txn;

void site_search(struct txn *t); /* search.c */
void site_call(struct txn *t);	 /* call.c */

/* api.c */
void site_api(struct txn *t);
void site_token_service(struct txn *t);

/* brand.c */
void site_brand(struct txn *t);
void site_brand_style(struct txn *t);
void site_brand_file(struct txn *t);

/* texts.c */
void site_llms(struct txn *t);
void site_markdown(struct txn *t);
void site_backstage(struct txn *t);

/* keys.c */
void site_application(struct txn *t);
void site_subscription_keys(struct txn *t);
void site_subscriber_keys(struct txn *t);
void site_join_keys(struct txn *t);
void site_secret_add(struct txn *t);
void site_key_revoke(struct txn *t);
void site_leaked_key_revoke(struct txn *t);

/* usage.c */
void site_application_usage(struct txn *t);
void site_api_usage(struct txn *t);
void site_callers(struct txn *t);
void site_clients(struct txn *t);
void site_impact(struct txn *t);

/* customers.c */
void site_customers(struct txn *t);
void site_subscriptions(struct txn *t);
void site_suspend(struct txn *t);
void site_resume(struct txn *t);

/* publisher.c */
void site_settings(struct txn *t);
void site_settings_change(struct txn *t);
void site_deprecate(struct txn *t);
void site_managed(struct txn *t);
void site_requests(struct txn *t);

/* join.c */
void site_join(struct txn *t);
void site_join_choose(struct txn *t);
void site_join_undo(struct txn *t);

/* bill.c */
void site_month(struct txn *t);
/* Sets an error response and returns false unless the month is YYYY-MM and has begun. */
bool site_month_check(struct txn *t, const char *month);

#endif
