/* What the portal lists of one document: spec of kind PortalAPI. */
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

/* number: of the document. contract: what the documents were compiled to; NULL: nothing is
 * compiled, since spec.image is used. An entry that would be too large comes without the text of
 * its document. */
struct json *entry_spec(const struct inputs *in, size_t number, const struct contract *contract);

#endif
