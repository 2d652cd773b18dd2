/* The API server's address, and the credentials for it. */
#ifndef LIB_KUBE_CONFIG_H
#define LIB_KUBE_CONFIG_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

struct kube_config {
	const char *server;	 /* "https://host:port[/prefix]", without a slash at the end */
	const char *server_name; /* in the server's certificate; NULL: the host of `server` */
	const char *ns;		 /* default namespace, never NULL */
	const char *ca;		 /* PEM; NULL: the system's trust store */
	const char *ca_file;	 /* where `ca` was read from, or NULL */
	const char *cert;	 /* client certificate, PEM, or NULL */
	const char *key;	 /* its private key, PEM */
	const char *token;	 /* bearer token or NULL */
	const char *token_file;	 /* where to read it instead, again and again; or NULL */
	const char
		*proxy; /* URL; "": none; NULL: what the environment says (HTTPS_PROXY, NO_PROXY) */
	bool insecure;	/* the server's certificate is not verified */
};

/* A whole file of at most 1 MiB, NUL-terminated; NULL on failure. */
char *config_read_file(
	struct arena *a, const char *path, size_t *ret_n, struct err *err) MUST_CHECK;

#endif
