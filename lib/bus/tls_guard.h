/* Makes the TLS connections of cnats safe to use (ADR 147). Internal to lib/bus.
 *
 * Before version 3.11, cnats reads from an OpenSSL session in one thread while other threads write
 * to it, which OpenSSL forbids. It also waits for a handshake without a timeout. */
#ifndef LIB_BUS_TLS_GUARD_H
#define LIB_BUS_TLS_GUARD_H

#include <nats/nats.h>

/* Sets the options that the guard depends on. Every connection needs them, because a server can
 * demand TLS. */
natsStatus tls_guard_configure(natsOptions *options);

#endif
