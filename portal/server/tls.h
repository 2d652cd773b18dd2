/* Writes the portal's TLS certificates to files for nginx. nginx reads the files at each handshake,
 * so a changed certificate needs no reload. */
#ifndef PORTAL_SERVER_TLS_H
#define PORTAL_SERVER_TLS_H

#include "lib/base/attr.h"

struct err;

/* Writes <name>.crt and <name>.key into the socket's directory, if they have changed. An invalid
 * pair is refused and leaves the files unchanged. Nothing is written if the portal listens on
 * loopback, as in tests. */
bool tls_write(const char *socket, const char *name, const char *certificate, const char *key,
	struct err *err) MUST_CHECK;

/* Returns whether tls_write has written the files with that name. */
bool tls_is_written(const char *socket, const char *name);

#endif
