/* Files for nginx, which reads them at each TLS handshake: a changed certificate needs no reload.
 */
#ifndef PORTAL_SERVER_TLS_H
#define PORTAL_SERVER_TLS_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct err;

/* Writes <name>.crt and <name>.key beside the socket, if they differ. A pair that no server could
 * use is refused, and the files stay. Without a socket (tests
 * listen on loopback) nothing is written. */
bool tls_write(const char *socket, const char *name, const char *certificate, const char *key,
	struct err *err) MUST_CHECK;

/* Whether there are such files. */
bool tls_is_written(const char *socket, const char *name);

#endif
