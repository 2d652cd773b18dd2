/* A person of the company's provider, as sessions and personal tokens keep one: {user, issuer,
 * subject, groups, claims}. claims has the values that matched requiredClaims. A person that was
 * stored without a subject gets it at the next sign-in, see personal_renew.
 */
#ifndef PORTAL_PEOPLE_PERSON_H
#define PORTAL_PEOPLE_PERSON_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct caller;
struct json;
struct provider;
struct txn;

enum {
	PERSON_MAX_GROUPS = 2000, /* bytes; browsers keep cookies up to 4096 */
};

/* From the claims of a sign-in. Groups that the portal knows come first; those that do not fit are
 * left out. */
struct json *person_json(
	struct txn *t, const struct provider *p, const char *user, const struct json *claims);

/* Why the settings do not admit the person, as a sentence; NULL: they do. */
const char *person_refusal(struct txn *t, const struct provider *p, const struct json *person);

/* False: the provider has changed or does not admit the person, the name is no longer bound to the
 * person, or t->incomplete is set. */
bool person_read(struct txn *t, const struct json *person, struct caller *ret) MUST_CHECK;

#endif
