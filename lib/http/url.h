/* The parts of an absolute URL, as libcurl reads them. */
#ifndef LIB_HTTP_URL_H
#define LIB_HTTP_URL_H

#include "lib/base/attr.h"

struct arena;

struct url {
	const char *scheme;    /* in lower case */
	const char *host;      /* an IPv6 address keeps its brackets */
	const char *authority; /* the host, and the port if the URL has one */
	const char *path;      /* not decoded, without dot segments, and at least "/" */
	const char *query;     /* NULL if there is none */
};

/* Fails for NULL, and for a URL that is malformed or lacks a scheme or a host. */
bool url_parse(struct arena *a, const char *text, struct url *ret) MUST_CHECK;

#endif
