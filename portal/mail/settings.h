/* The mail settings in the ConfigMap MAIL_SETTINGS. docs/how-to/portal/send-mail.md lists the
 * entries. */
#ifndef PORTAL_MAIL_SETTINGS_H
#define PORTAL_MAIL_SETTINGS_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

#define MAIL_SETTINGS "portal-mail"

struct txn;

struct mail_settings {
	const char *server; /* NULL if the portal sends no mail */
	const char *from;
	bool without_tls;
	const char *ca;
	const char *user;
	const char *password;
	struct vec requests_to; /* const char *; if empty, approval requests go to the publishers */
	const char *error;	/* NULL if the settings are valid */
};

/* Reads and validates the settings. Returns false if an object has to be read first (see
 * txn_get). */
bool mail_settings_get(struct txn *t, struct mail_settings *ret) MUST_CHECK;

#endif
