/* The stage is the part of a gateway's configuration that is not in its image: issuers, limits,
 * backends and settings (ADR 48).
 *
 * Each pod template mounts the stage from its own Secret, so edits apply without a restart (ADR
 * 100). Only a SharedGateway has its own stage in the pod template.
 */
#ifndef API_SVC_STAGE_STAGE_H
#define API_SVC_STAGE_STAGE_H

#include "api-svc/names.h"

struct arena;
struct build;
struct image;
struct inputs;
struct json;
struct plan;
struct pod;

/* The candidate's state, on the Secret: "none", "offered", "refused", or CANDIDATE_UNCONFIRMED,
 * which triggers a rollout. */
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
	const char *documents_sha256; /* the hash that the image must have, or NULL for any */
	bool is_policy_update;	      /* see policy_stage.h */
	/* The further entries of a member's revision, in base64 and without prefix. NULL for the
	 * API's own pods. */
	const struct json *files;
};

struct stage stage_make(const struct inputs *in, const struct build *b, const struct image *image);

/* Returns the candidate of a Secret, or else its accepted stage. text is NULL if it has neither. */
struct stage stage_of_secret(const struct inputs *in, const struct json *secret);

/* Reads the candidate or the accepted stage from a Secret's data. text is NULL if it is missing. */
struct stage stage_of_data(struct arena *a, const struct json *data, bool is_candidate);

/* Adds one entry to a Secret's data, unless the text is NULL. */
void stage_entry_set(struct arena *a, struct json *data, const char *entry, const char *text);

/* Adds a stage to a Secret's data, as the candidate or as the accepted stage. */
void stage_to_data(
	struct arena *a, const struct stage *stage, bool is_candidate, struct json *data);

/* Returns one of stage->files as text, or NULL. */
const char *stage_file(struct arena *a, const struct stage *stage, const char *name);

/* Mounts a stage that is part of the pod template. */
void stage_fill_template(const struct stage *stage, struct pod *pod);

/* Mounts the stage in the pod from a Secret. */
void stage_fill(
	const struct inputs *in, const struct build *b, const struct image *image, struct pod *pod);

/* Names the Secret after a hash of the pod, which must be complete. Returns the name, or NULL if
 * the pod mounts no such Secret. */
const char *stage_name_secret(const struct inputs *in, struct pod *pod);

/* Returns the name of the Secret that the live Deployment mounts, or NULL. */
const char *stage_live_secret(const struct inputs *in);

/* Returns whether new pods would start from this Secret: those of the live Deployment, or those of
 * a SharedGateway. */
bool stage_secret_is_live(const struct inputs *in, const char *name);

/* Returns the stage in the live pod template. text is NULL if the pods mount a Secret instead. */
struct stage stage_of_template(const struct inputs *in);

/* Returns the newest stage of the gateway that the API's Service selects, or NULL if there is none.
 */
const char *stage_of_deployment(const struct inputs *in);

/* Sets status.revision to rolled_out, the revision that all pods serve. During a rollout, pass NULL
 * to keep the previous value. */
void stage_record(struct plan *p, const char *rolled_out);

#endif
