/* The mail server, as ConfigMap MAIL_SETTINGS names it. docs/how-to/portal/send-mail.md lists the
 * entries. */
#ifndef PORTAL_MAIL_SETTINGS_H
#define PORTAL_MAIL_SETTINGS_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

#define MAIL_SETTINGS "portal-mail"

struct txn;

struct mail_settings {
	const char *server; /* NULL: the portal sends no mail */
	const char *from;
	bool without_tls;
	const char *ca;
	const char *user;
	const char *password;
	struct vec requests_to; /* const char *; empty: the publishers */
	const char *error;	/* what is wrong with the entries; NULL: nothing */
};

/* False: something has to be read first; return at once. */
bool mail_settings_get(struct txn *t, struct mail_settings *ret) MUST_CHECK;

#endif
