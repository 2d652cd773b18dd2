/* A gateway's connection to the bus. */
#ifndef GATEWAY_USAGE_LOGIN_H
#define GATEWAY_USAGE_LOGIN_H

#include "lib/bus/bus.h"

/* Opens a connection to NATS with the credentials in `folder`: the files username, password and,
 * for TLS, ca.crt. These files can change, so call it again after ERR_DENIED. `subject` is passed
 * on as bus_options.subject. */
struct bus *login_open(
	const char *url, const char *folder, const char *subject, struct err *err) MUST_CHECK;

#endif
