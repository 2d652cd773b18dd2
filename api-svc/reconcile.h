/* api-svc: from an API object to a gateway that serves it. The root may also be a SharedGateway. */
#ifndef API_SVC_RECONCILE_H
#define API_SVC_RECONCILE_H

#include "api-svc/pod/pod.h"
#include "lib/base/attr.h"

struct build;
struct contract;
struct err;
struct inputs;
struct needs;
struct plan;
struct world;

void api_needs(const struct world *w, struct needs *n);
MUST_CHECK bool api_reconcile(const struct world *w, struct plan *p, struct err *err);

/* Works like api_reconcile for an object that exists, and also returns what it has read and
 * compiled. */
void api_reconcile_existing(struct plan *p, struct inputs *ret_inputs, struct build *ret_build);

/* The first step of api_reconcile, for the commands that check and explain an API. */
void api_inputs_read(const struct world *w, struct inputs *ret);

/* A gateway without a cluster. */
struct preview {
	const struct contract *contract; /* NULL: the API would not be rolled out */
	struct pod pod;
};

/* What api_reconcile would roll out after a build. p gets the checks of the inputs, and the objects
 * that the pod mounts. */
void api_preview(const struct world *w, struct plan *p, struct preview *ret);

#endif
