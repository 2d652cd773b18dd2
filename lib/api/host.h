/* The host names of a SharedGateway and of its members.
 *
 * Names are compared in their normal form, which is in lower case and has no last dot. A wildcard
 * begins with "*.", which stands for one label. */
#ifndef LIB_API_HOST_H
#define LIB_API_HOST_H

#include "lib/base/attr.h"
#include "lib/base/span.h"
#include "lib/base/vec.h"

#define HOST_EXPECTED                                                                              \
	"a host name such as api.example.com or *.apps.example.com, without a scheme, port or path"

/* How the list reaches a gateway's pod. The folder has <secret>/tls.crt and <secret>/tls.key. */
#define HOST_LIST_VARIABLE "GATEWAY_HOST_NAMES"
#define HOST_TLS_FOLDER "/etc/gateway/hosts"

enum {
	MAX_HOSTS = 100,
	MAX_HOST_BYTES = 253,
};

/* An entry of a gateway's list. */
struct host {
	const char *name;
	const char *tls_secret;	 /* NULL if the host has no certificate of its own */
	const char *redirect_to; /* may be NULL */
};

/* Returns the normal form of a name in a manifest, or NULL unless it is a DNS name or a wildcard.
 * An IP address is not a name. */
char *host_normalize(struct arena *a, const char *text);

/* Returns what a message expects instead of a malformed name: its ASCII form if the text has other
 * letters, and else `otherwise`. The text may be NULL. */
const char *host_expected(const char *text, const char *otherwise);

bool host_is_wildcard(const char *name);

/* Returns the first of these names that is not a wildcard, or NULL. */
const char *hosts_first_exact(const struct vec *names);

/* Returns whether two members' hosts (const char *) have a common entry. An empty list shares every
 * host, while a wildcard and a name that it matches are different hosts. */
bool hosts_overlap(const struct vec *x, const struct vec *y);

/* Writes the normal form of the name that a client has sent into `buffer`, and returns it. Returns
 * an empty span if the name has an empty label, or anything but letters, digits, "-" and "_". */
struct span host_fold(struct span name, char buffer[static MAX_HOST_BYTES]);

/* A map of hosts has their host_key. A folded name is the key of its exact entry, and
 * host_wildcard_key returns that of the wildcard that matches it. */
struct span host_key(const char *name);
struct span host_wildcard_key(struct span folded);

/* Write and read the value of HOST_LIST_VARIABLE: "name[=secret][>redirect_to]" for each struct
 * host, with commas between them. The text is sorted, so that a new order replaces no pods. */
char *host_list_write(struct arena *a, const struct vec *hosts);
bool host_list_read(struct arena *a, const char *text, struct vec *ret) MUST_CHECK;

#endif
