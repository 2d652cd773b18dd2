/* Tracks the mounted certificates, which may be replaced while the gateway runs: the TLS listener's
 * certificate and key, and the CAs that verify backends and clients. */
#ifndef GATEWAY_LAUNCHER_MOUNTED_H
#define GATEWAY_LAUNCHER_MOUNTED_H

#include <stdbool.h>

#include "lib/base/hash.h"

struct settings;

struct mounted {
	bool has_key;			     /* tls.crt and tls.key can be read */
	unsigned char version[SHA256_BYTES]; /* changes when a file is added, edited or removed */
};

struct mounted mounted_read(const struct settings *s);

/* Returns an nginx directive apim_mounted, with path and hash, for each certificate. Call it before
 * the files are read for use. */
const char *mounted_directives(struct arena *a, const struct settings *s);

#endif
