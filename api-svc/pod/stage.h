/* What a gateway gets from its namespace instead of its image: issuers, limits, backends and
 * settings (ADR 48). It is part of the pod template, so an edit rolls the pods, and a pod that
 * restarts finds the stage that it was created with. */
#ifndef API_SVC_POD_STAGE_H
#define API_SVC_POD_STAGE_H

struct build;
struct image;
struct inputs;
struct plan;
struct pod;

/* Identifies the image and the stage together. Gateways send it in a response header. */
const char *stage_revision(
	const struct inputs *in, const struct build *b, const struct image *image);

void stage_fill(
	const struct inputs *in, const struct build *b, const char *revision, struct pod *pod);

/* The stage of the live Deployment; NULL: there is none. */
const char *stage_of_deployment(const struct inputs *in);

/* Sets status.revision. rolled_out is NULL until all pods have the present revision. */
void stage_record(struct plan *p, const char *rolled_out);

#endif
