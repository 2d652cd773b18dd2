/* Handlers of the REST API's routes: see routes.c. The first parameter of each path selects the
 * REST API's version (see is_old_family), and the second is an id. */
#ifndef PORTAL_REST_HANDLERS_H
#define PORTAL_REST_HANDLERS_H

struct txn;

/* publisher.c: listing APIs, and their lifecycle. Subscribers see only what the store shows. */
void rest_apis(struct txn *t);
void rest_api(struct txn *t);
void rest_api_delete(struct txn *t);
void rest_api_action(struct txn *t);
void rest_api_lifecycle(struct txn *t);
void rest_api_history(struct txn *t);

/* design.c: creating and editing APIs */
void rest_api_create(struct txn *t);
void rest_api_update(struct txn *t);
void rest_api_copy(struct txn *t);
void rest_api_import_document(struct txn *t);
void rest_api_validate(struct txn *t);
void rest_api_document(struct txn *t);
void rest_api_set_document(struct txn *t);
void rest_api_thumbnail(struct txn *t);
void rest_api_set_thumbnail(struct txn *t);

/* transfer.c: importing and exporting projects */
void rest_import_api(struct txn *t);
void rest_export_api(struct txn *t);

/* store.c: APIs as subscribers find them */
void rest_offers(struct txn *t);
void rest_offer(struct txn *t);
void rest_offer_document(struct txn *t);
void rest_tiers(struct txn *t);

/* applications.c */
void rest_applications(struct txn *t);
void rest_application(struct txn *t);
void rest_application_create(struct txn *t);
void rest_application_update(struct txn *t);
void rest_application_transfer(struct txn *t);
void rest_application_delete(struct txn *t);
void rest_application_scopes(struct txn *t);

/* keys.c */
void rest_keys(struct txn *t);
void rest_key(struct txn *t);
void rest_key_update(struct txn *t);
void rest_key_generate(struct txn *t);
void rest_key_map(struct txn *t);
void rest_secret_regenerate(struct txn *t);
void rest_secret_regenerate_by_key(struct txn *t);
void rest_token_generate(struct txn *t);

/* apikeys.c */
void rest_api_key_generate(struct txn *t);
void rest_api_key_revoke(struct txn *t);

/* subscriptions.c */
void rest_subscriptions(struct txn *t);
void rest_subscription(struct txn *t);
void rest_subscribe(struct txn *t);
void rest_unsubscribe(struct txn *t);
void rest_subscription_update(struct txn *t);
void rest_subscription_move(struct txn *t);
void rest_subscribers(struct txn *t);
void rest_subscription_block(struct txn *t);
void rest_subscription_unblock(struct txn *t);

/* appmove.c */
void rest_import_application(struct txn *t);
void rest_export_application(struct txn *t);

/* missing.c */
void rest_missing(struct txn *t);

#endif
