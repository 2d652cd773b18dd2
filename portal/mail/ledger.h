/* What all replicas have mailed, in ConfigMap MAIL_LEDGER: today's counts, and the deprecations
 * and warnings that subscribers know of. Of two replicas only one can write it, so nothing is
 * mailed twice. */
#ifndef PORTAL_MAIL_LEDGER_H
#define PORTAL_MAIL_LEDGER_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/str.h"

#define MAIL_LEDGER "portal-mail-sent"

struct json;
struct txn;

/* For each day in UTC. Anybody may be able to register, so accounts also have a common limit. */
enum {
	LEDGER_MAX_ACCOUNT_REQUESTS = 5,
	LEDGER_MAX_REQUESTS = 200,
	LEDGER_MAX_API_NOTICES = 3,
};

struct ledger {
	struct txn *t;
	const struct json *object; /* NULL: none yet */
	struct json *counts;	   /* by "requests", "user <name>" and "api <id>" */
	struct json *deprecations; /* by the id of the API: its end date and successor */
	struct str warnings;	   /* lines "<Unix time until which it is kept> <hash>" */
	bool is_changed;
};

/* False: it has to be read first; return at once. */
bool ledger_open(struct txn *t, struct ledger *ret) MUST_CHECK;

/* Counts a request of that user. False: a limit is reached. */
bool ledger_take_request(struct ledger *l, const char *user) MUST_CHECK;

/* Records the terms of a deprecation; NULL: there is none. False: they are known, or the limit is
 * reached. */
bool ledger_take_deprecation(struct ledger *l, const char *api, const char *terms) MUST_CHECK;

/* Records a warning until then. False: it is known, or the ledger is full. */
bool ledger_take_warning(struct ledger *l, const char *id, int64_t until_s);

/* Notes the write, if anything has changed. */
void ledger_write(const struct ledger *l);

#endif
