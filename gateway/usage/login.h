/* A gateway's connection to the bus. */
#ifndef GATEWAY_USAGE_LOGIN_H
#define GATEWAY_USAGE_LOGIN_H

#include "lib/bus/bus.h"

/* Calls bus_new with the credentials in the folder's files username, password and, for TLS, ca.crt.
 * These files can change, so call it again after ERR_DENIED. For `subject`, see bus_options. */
struct bus *login_open(
	const char *url, const char *folder, const char *subject, struct err *err) MUST_CHECK;

#endif
