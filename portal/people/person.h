/* A "person" is a user who has signed in through the OpenID provider. Sessions and personal tokens
 * store a person as the JSON object {user, issuer, subject, groups, claims}.
 *
 * `issuer` and `subject` identify the account at the provider. `claims` contains the values that
 * satisfied the setting requiredClaims. If a stored person has no `subject`, personal_renew adds it
 * at the next sign-in. `groups` is only a copy for binding_groups and for replicas of an earlier
 * release. A sign-in at which the provider withheld the groups adds PERSON_WITHOUT_GROUPS. */
#ifndef PORTAL_PEOPLE_PERSON_H
#define PORTAL_PEOPLE_PERSON_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct caller;
struct json;
struct provider;
struct txn;

#define PERSON_WITHOUT_GROUPS "withoutGroups"

enum {
	PERSON_MAX_GROUPS = 2000, /* in bytes, because browsers limit cookies to 4096 */
};

/* Builds a person from the claims of a sign-in. The groups that the portal uses come first, because
 * groups beyond PERSON_MAX_GROUPS are left out. */
struct json *person_json(
	struct txn *t, const struct provider *p, const char *user, const struct json *claims);

/* Returns a sentence that explains why the settings refuse the person, or NULL if they do not. */
const char *person_refusal(struct txn *t, const struct provider *p, const struct json *person);

/* Gives a caller with a user name and an account the present groups, roles and suspension. Returns
 * false if the provider has changed, the settings refuse the person, the name is no longer bound to
 * the account, or t->incomplete is set. */
bool person_resolve(struct txn *t, struct caller *c) MUST_CHECK;

/* Gives a caller with a user name and groups the roles that a sign-in would give now. The caller is
 * unchanged if no sign-in has recorded the person's groups. May request a read (see txn.h). */
void person_recall_roles(struct txn *t, struct caller *c);

/* Turns a stored person into a caller, with the result of person_resolve. */
bool person_read(struct txn *t, const struct json *person, struct caller *ret) MUST_CHECK;

#endif
