/* What a gateway gets from its namespace instead of its image: issuers, limits, backends and
 * settings (ADR 48). Each pod template mounts it from a Secret of its own, so an edit applies in
 * place (ADR 100). An image that cannot do that has it in the template, and an edit rolls its pods.
 */
#ifndef API_SVC_STAGE_STAGE_H
#define API_SVC_STAGE_STAGE_H

#include <stdbool.h>

struct build;
struct image;
struct inputs;
struct json;
struct plan;
struct pod;

/* Entries of the Secret, which the launcher reads as files. */
#define STAGE_ACCEPTED "conf"
#define STAGE_ACCEPTED_REVISION "revision"
#define STAGE_CANDIDATE "candidate"
#define STAGE_CANDIDATE_REVISION "candidate.revision"
#define STAGE_DOCUMENTS "documents.sha256"
#define STAGE_NEW_ISSUERS "new-issuers"

/* Of the Secret: "none", "offered", "refused", or this value, which asks for a rollout. */
#define ANNOTATION_CANDIDATE "apim.wso2.com/candidate"
#define CANDIDATE_UNCONFIRMED "unconfirmed"

/* The Secret has this annotation while its candidate is a policy update. */
#define ANNOTATION_POLICY_UPDATE "apim.wso2.com/policy-update"

/* The revision of the refused candidate that the present candidate has replaced. */
#define ANNOTATION_REPLACES "apim.wso2.com/replaces-refused"

enum {
	STAGE_REVISION_DIGITS = 16,
};

struct stage {
	const char *text;
	const char *revision;	      /* identifies the image and the stage together */
	const char *documents_sha256; /* that the image must have; NULL: any */
	bool is_policy_update;	      /* see policy_stage.h */
};

struct stage stage_make(const struct inputs *in, const struct build *b, const struct image *image);

/* The candidate of a Secret, or else its accepted stage. text is NULL if it has neither. */
struct stage stage_of_secret(const struct inputs *in, const struct json *secret);

void stage_fill(
	const struct inputs *in, const struct build *b, const struct image *image, struct pod *pod);

/* Names the Secret after the pod, which must be complete. NULL: the pod mounts none. */
const char *stage_name_secret(const struct inputs *in, struct pod *pod);

/* The name of the Secret that the live Deployment mounts; NULL: none. */
const char *stage_live_secret(const struct inputs *in);

/* The newest stage of the live Deployment; NULL: there is none. */
const char *stage_of_deployment(const struct inputs *in);

/* Sets status.revision. rolled_out is NULL until all pods have the present revision. */
void stage_record(struct plan *p, const char *rolled_out);

/* pod: a live pod or pod template. Its image lacks what its stage version promises. */
bool stage_image_has_proved_old(const struct json *pod);

#endif
