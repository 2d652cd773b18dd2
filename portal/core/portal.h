/* What a replica of the portal knows: the objects that it watches, and what is computed from them.
 *
 * Everything here can be read again from the API server: a replica keeps nothing of its own.
 */
#ifndef PORTAL_CORE_PORTAL_H
#define PORTAL_CORE_PORTAL_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/api/object.h"

#define PORTAL_TLS_SECRET "wso2apim-tls" /* the certificate that people see */

struct arena;
struct catalog;
struct indexer;
struct json;
struct keyring_cache;
struct live_cache;
struct marks_cache;
struct watch_spec;

struct portal {
	const char *ns;	       /* its own: "wso2" */
	const char *system_ns; /* the operator's: "wso2-system" */
	const char *url;       /* as people reach it: "https://wso2apim:32001" */

	struct indexer *applications; /* PortalApplication, by owner */
	struct indexer *portal_apis;  /* PortalAPI of all namespaces, without their documents */
	struct indexer *apis;	  /* API of all namespaces: whether a gateway is ready, and where */
	struct indexer *settings; /* ConfigMaps of its namespace with label part-of */
	struct indexer *secrets;  /* Secrets of its namespace with label part-of */
	struct catalog *catalog;

	/* What portal/token keeps of these objects; NULL: nothing yet. In an arena that lives as
	 * long as the portal. */
	struct arena *arena;
	struct keyring_cache *keyring;
	struct marks_cache *marks;
	struct live_cache *live;
};

void portal_init(struct portal *p, const char *ns, const char *system_ns, const char *url);
void portal_fini(struct portal *p);

/* An object was read or written, or (NULL) does not exist. */
void portal_learn(struct portal *p, struct ref ref, const struct json *object);

/* The indexer of a kind; NULL: the portal keeps none. */
struct indexer *portal_indexer(const struct portal *p, enum kind kind);

#endif
