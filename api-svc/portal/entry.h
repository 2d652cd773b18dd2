/* Builds the spec of the PortalAPI that describes one document to the portal. */
#ifndef API_SVC_PORTAL_ENTRY_H
#define API_SVC_PORTAL_ENTRY_H

#include <stddef.h>

struct contract;
struct inputs;
struct json;

enum {
	ENTRY_MAX_PLAIN_BYTES = 1000 * 1000, /* a larger entry has its document in gzip */
	ENTRY_MAX_BYTES = 1300 * 1000, /* as JSON; the API server stores objects of up to 1.5 MB */
};

/* Returns the spec for the document with that index. `contract` is NULL if nothing was compiled
 * because spec.image is used. The document's text is left out if the entry would be too large. */
struct json *entry_spec(const struct inputs *in, size_t number, const struct contract *contract);

#endif
