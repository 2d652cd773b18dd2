/* A record of sent mail that all replicas share, in the ConfigMap MAIL_LEDGER. It contains today's
 * counts, and the deprecations and warnings that were sent. Concurrent writes conflict, so nothing
 * is mailed twice. */
#ifndef PORTAL_MAIL_LEDGER_H
#define PORTAL_MAIL_LEDGER_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/str.h"

#define MAIL_LEDGER "portal-mail-sent"

struct json;
struct txn;

/* Limits per UTC day. All accounts also share one limit, because registration may be open to
 * anybody. */
enum {
	LEDGER_MAX_ACCOUNT_REQUESTS = 5,
	LEDGER_MAX_REQUESTS = 200,
	LEDGER_MAX_API_NOTICES = 3,
};

struct ledger {
	struct txn *t;
	const struct json *object; /* NULL if the ConfigMap does not exist yet */
	struct json *counts;	   /* by "requests", "user <name>" and "api <id>" */
	struct json *deprecations; /* by the id of the API: its end date and successor */
	struct str warnings;	   /* lines "<Unix time until which it is kept> <hash>" */
	bool is_changed;
};

/* Reads the ledger. Returns false if an object has to be read first (see txn_get). */
bool ledger_open(struct txn *t, struct ledger *ret) MUST_CHECK;

/* Counts an approval request of that user. Returns false if a daily limit is reached. */
bool ledger_take_request(struct ledger *l, const char *user) MUST_CHECK;

/* Records the terms of an API's deprecation, which are NULL if it is not deprecated. Returns false
 * if no mail is due, because the terms are unchanged or the daily limit is reached. */
bool ledger_take_deprecation(struct ledger *l, const char *api, const char *terms) MUST_CHECK;

/* Records a warning, which is kept until until_s. Returns false if it was sent already or the
 * ledger is full. */
bool ledger_take_warning(struct ledger *l, const char *id, int64_t until_s);

/* Queues a write of the ledger, if it has changed. */
void ledger_write(const struct ledger *l);

#endif
