/* api-svc sends GET /stage to each pod of a gateway, to learn which revision of the API's settings
 * (the "stage") the pod has loaded. A report holds one pod's response (ADR 100). */
#ifndef API_SVC_STAGE_REPORTS_H
#define API_SVC_STAGE_REPORTS_H

#include "lib/base/vec.h"

struct inputs;
struct json;
struct needs;
struct world;

/* The report of a pod that is neither deleted nor finished. If body and error are NULL, the pod was
 * not asked. */
struct report {
	const struct json *pod;
	const char *name;
	const char *address; /* NULL if the pod has no IP address yet */
	/* The Secret with the pod's settings, or NULL if they are in the pod template. */
	const char *secret;
	bool is_shared; /* the pod is a SharedGateway's */
	bool is_ready;
	const struct json *body;
	const char *error; /* why the pod has not responded */
};

/* Requests the pods of all gateways that have the API. */
void reports_need(const struct inputs *in, struct needs *n);

/* Returns the reports (struct report *), or none unless reports_need was called. The
 * responses are in w->observed: {"reports": {<pod>: {"status": 200, "body": {…}} or {"error":
 * text}}}. */
struct vec reports_read(const struct world *w);

/* Returns whether the pod has terminated. An evicted pod is still listed, and another pod may have
 * its address. */
bool pod_has_ended(const struct json *pod);

/* Returns whether to send GET /stage to the pod. An API asks only while it is Reconciling or
 * Stalled, or while no pod has confirmed its last edit. */
bool report_is_wanted(const struct world *w, const struct report *r);

/* Returns whether a shared pod has reported that it does not serve the API. */
bool report_lacks_member(const struct report *r);

#endif
