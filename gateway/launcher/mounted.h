/* Tracks the mounted certificates, which may be replaced while the gateway runs: the TLS listener's
 * certificate and key, and the CAs that verify backends and clients. */
#ifndef GATEWAY_LAUNCHER_MOUNTED_H
#define GATEWAY_LAUNCHER_MOUNTED_H

#include "lib/base/hash.h"

struct settings;

struct mounted {
	bool has_key; /* tls.crt and tls.key can be read */
	/* A hash that changes when a file is added, edited or removed. */
	unsigned char version[SHA256_BYTES];
};

struct mounted mounted_read(const struct settings *s);

/* Returns one `apim_mounted PATH HASH;` line of nginx.conf for each certificate file, so that the
 * gateway can report which versions it has loaded. Call it before the certificates are loaded: if a
 * file changes in between, the report then shows the older version, and never one that is not in
 * use yet. */
const char *mounted_directives(struct arena *a, const struct settings *s);

#endif
