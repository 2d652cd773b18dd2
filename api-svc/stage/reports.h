/* What each pod of a gateway serves, as its GET /stage reports it (ADR 100). */
#ifndef API_SVC_STAGE_REPORTS_H
#define API_SVC_STAGE_REPORTS_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct json;
struct world;

/* A pod that is neither deleted nor ended. Without body and error, it was not asked. */
struct report {
	const struct json *pod;
	const char *name;
	const char *address; /* NULL: it has none yet */
	const char *secret;  /* of its stage; NULL: the stage is in its template */
	bool is_ready;
	const struct json *body;
	const char *error; /* why it has not responded */
	bool is_too_old;   /* its gateway has no /stage, and reads the Secret only at its start */
};

/* struct report *. Empty without deployment_need_all_pods. The responses are in w->observed:
 * {"reports": {<pod>: {"status": 200, "body": {…}} or {"error": text}}}. */
struct vec reports_read(const struct world *w);

/* Pods are asked only while the API waits for something. */
bool report_is_wanted(const struct world *w, const struct report *r);

#endif
