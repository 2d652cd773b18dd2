/* Lists an API in the portal, and configures its gateway to poll the portal for revocations.
 *
 * While the ConfigMap `portal` exists in the operator's namespace, each document has a PortalAPI in
 * the API's namespace. An API is listed as soon as its documents are valid. Later edits appear once
 * their image is built, so the portal shows what gateways serve. No image depends on any of this,
 * and a cluster without the PortalAPI CRD is treated like one without a portal.
 */
#ifndef API_SVC_PORTAL_PORTAL_H
#define API_SVC_PORTAL_PORTAL_H

struct contract;
struct inputs;
struct needs;
struct plan;
struct pod;

void portal_need(const struct inputs *in, struct needs *n);

/* Returns whether the portal lists the API although it names neither security nor portal. Its
 * author has not decided who may call it, so its subscriptions need approval. */
bool portal_lists_unoffered(const struct inputs *in);

/* How far the API has progressed in this reconcile. */
struct portal_stage {
	bool is_valid;			 /* the documents and all their references are valid */
	bool is_built;			 /* an image of the current documents exists */
	const struct contract *contract; /* NULL if spec.image is used */
	const char *digest;		 /* of the image, or NULL if it is unknown */
};

/* Writes the PortalAPIs. Call it after readiness is computed, so that waiting for the portal does
 * not count as unfinished work. */
void portal_apply(struct plan *p, const struct inputs *in, const struct portal_stage *stage);

/* Adds the portal's variables to the gateway's container. While the ConfigMap is invalid, they keep
 * the live Deployment's values. */
void portal_fill(const struct inputs *in, struct pod *pod);

#endif
