/* The state of a portal replica: the objects that it watches, and the data derived from them.
 *
 * Everything here except deleted_applications can be read again from the API server.
 */
#ifndef PORTAL_CORE_PORTAL_H
#define PORTAL_CORE_PORTAL_H

#include <stddef.h>

#include "lib/api/object.h"

#define PORTAL_TLS_SECRET "wso2apim-tls" /* the certificate of the portal's public URL */
/* Begins the name of a suspension's ConfigMap, and is its group in `settings`. */
#define SUSPENSION_PREFIX "portal-suspension-"

/* The ConfigMaps of portal/keys/marks.h. Both texts are also groups of the indexer `settings`. */
#define MARKS_CONFIG_MAP "wso2apim-tokens"
#define PORTAL_REVOKED_PREFIX "portal-revoked-" /* followed by an application's id */

struct arena;
struct catalog;
struct indexer;
struct json;
struct keyring_cache;
struct live_list;
struct marks_cache;
struct turn;
struct watch_spec;

struct portal {
	const char *ns;	       /* the portal's namespace, such as "wso2" */
	const char *system_ns; /* the operator's namespace, such as "wso2-system" */
	const char *url;       /* the public URL, such as "https://wso2apim:32001" */

	struct indexer *applications; /* PortalApplication, by owner */
	struct indexer *portal_apis;  /* PortalAPI of all namespaces, without their documents */
	struct indexer *apis;	      /* API of all namespaces, for readiness and addresses */
	struct indexer *settings;     /* ConfigMaps of its namespace with label part-of */
	struct indexer *secrets;      /* Secrets of its namespace with label part-of */
	/* The applications that have left the cache, until deletions_finish has examined them. */
	struct indexer *deleted_applications;
	struct catalog *catalog;
	bool is_loading;    /* the watches have not delivered their first lists yet */
	struct turn *turns; /* see turns.h */

	/* The caches of keys and tokens, which are NULL until their first use. Their arena lives as
	 * long as the portal. */
	struct arena *arena;
	struct keyring_cache *keyring;
	struct marks_cache *marks;
	struct live_list *live;
};

void portal_init(struct portal *p, const char *ns, const char *system_ns, const char *url);
void portal_fini(struct portal *p);

/* Caches an object that was read or written. A NULL object removes it from the cache. */
void portal_cache_object(struct portal *p, struct ref ref, const struct json *object);

/* Returns the indexer of a kind, or NULL if the portal does not cache that kind. */
struct indexer *portal_indexer(const struct portal *p, enum kind kind);

#endif
