/* The key and certificate of the TLS listener of a gateway that has none mounted. */
#ifndef GATEWAY_LAUNCHER_KEY_H
#define GATEWAY_LAUNCHER_KEY_H

#include "lib/base/attr.h"

struct err;

/* Writes dir/tls.key (readable by this user only) and dir/tls.crt: P-256, signed by itself, common
 * name "gateway", for localhost, valid for ten years from yesterday. */
MUST_CHECK bool key_make(const char *dir, struct err *err);

#endif
