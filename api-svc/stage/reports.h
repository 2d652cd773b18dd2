/* What each pod of a gateway serves, as its GET /stage reports it (ADR 100). */
#ifndef API_SVC_STAGE_REPORTS_H
#define API_SVC_STAGE_REPORTS_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct json;
struct world;

/* The report of a pod that is neither deleted nor finished. If body and error are NULL, the pod was
 * not asked. */
struct report {
	const struct json *pod;
	const char *name;
	const char *address; /* NULL if the pod has no IP address yet */
	const char *secret;  /* the stage's Secret, or NULL if the stage is in the template */
	bool is_ready;
	const struct json *body;
	const char *error; /* why it has not responded */
	bool is_too_old;   /* its gateway has no /stage, and reads the Secret only at its start */
};

/* Returns the reports (struct report *), or none unless deployment_need_all_pods was called. The
 * responses are in w->observed: {"reports": {<pod>: {"status": 200, "body": {…}} or {"error":
 * text}}}. */
struct vec reports_read(const struct world *w);

/* Returns whether to ask the pod, which happens only while the API is Reconciling or Stalled. */
bool report_is_wanted(const struct world *w, const struct report *r);

#endif
