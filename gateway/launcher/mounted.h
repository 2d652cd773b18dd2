/* The certificates that others mount, and may replace while the gateway runs: the TLS listener's
 * key, and the authorities that backends and clients are checked against. */
#ifndef GATEWAY_LAUNCHER_MOUNTED_H
#define GATEWAY_LAUNCHER_MOUNTED_H

#include <stdbool.h>

#include "lib/base/hash.h"

struct settings;

struct mounted {
	bool has_key;			     /* tls.crt and tls.key can be read */
	unsigned char version[SHA256_BYTES]; /* another one when a file came, changed or went */
};

struct mounted mounted_read(const struct settings *s);

/* An apim_mounted for each certificate. Call it before the files are read for use. */
const char *mounted_directives(struct arena *a, const struct settings *s);

#endif
