/* The listening sockets of --watch. Each nginx inherits them, so no connection is refused while one
 * replaces another. */
#ifndef CLI_GATEWAY_LOCAL_LISTENERS_H
#define CLI_GATEWAY_LOCAL_LISTENERS_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

enum {
	LISTENERS_MAX = 64,
};

struct listeners {
	struct listener {
		unsigned int port;
		int fd;
	} at[LISTENERS_MAX];
	size_t n;
};

/* Opens these ports and closes all others. Ports that are 0 are skipped. A NULL address means all
 * addresses. */
bool listeners_set(struct listeners *l, const char *address, const unsigned int *ports, size_t n,
	struct err *err) MUST_CHECK;

/* Returns a socket that listens on the port, or -1. */
int listeners_find(const struct listeners *l, unsigned int port);

/* Formats the descriptors for the environment variable NGINX, through which nginx inherits
 * sockets. */
char *listeners_text(struct arena *a, const struct listeners *l);

#endif
