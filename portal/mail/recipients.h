/* Decides who is told about an application. Mail and contact addresses follow access, so a person
 * who is suspended or has left a team no longer stands for its applications. */
#ifndef PORTAL_MAIL_RECIPIENTS_H
#define PORTAL_MAIL_RECIPIENTS_H

#include "lib/base/vec.h"

struct application;
struct subscription;
struct txn;

/* Returns the users (const char *) who get mail about a subscription. For a person's application,
 * that is the owner. For a team's, it is the member who made the last request, or else the members
 * who made the application's other subscriptions. */
struct vec recipients_of(
	struct txn *t, const struct application *app, const struct subscription *s);

/* Returns whether the address is the verified one of a person without access to the owner's
 * applications. The address may be NULL. */
bool address_is_of_outsider(struct txn *t, const char *address, const char *owner);

/* Returns the contact address that publishers see, or NULL. */
const char *contact_for_publishers(struct txn *t, const struct application *app);

#endif
