/* The API portal: what it lists of an API, and how the gateway learns what is blocked there.
 *
 * One PortalAPI for each document, beside the API, as long as ConfigMap `portal` exists in the
 * operator's namespace. An API is listed as soon as its documents are valid; from then on the
 * portal shows what gateways serve, so that an edit follows when its image is there. No image
 * depends on any of this, and a cluster without the kind PortalAPI is as good as one without a
 * portal.
 */
#ifndef API_SVC_PORTAL_PORTAL_H
#define API_SVC_PORTAL_PORTAL_H

#include <stdbool.h>

struct contract;
struct inputs;
struct needs;
struct plan;
struct pod;

void portal_need(const struct inputs *in, struct needs *n);

struct portal_stage {
	bool is_valid;			 /* the documents, and all that they name */
	bool is_built;			 /* an image has what they want now */
	const struct contract *contract; /* NULL: spec.image is used */
	const char *digest;		 /* of that image; NULL: not known */
};

/* After the summary of conditions: what is missing of the portal is no unfinished work. */
void portal_apply(struct plan *p, const struct inputs *in, const struct portal_stage *stage);

/* Adds variables of the gateway's container. While the ConfigMap is damaged
 * they stay as the live Deployment has them. */
void portal_fill(const struct inputs *in, struct pod *pod);

#endif
