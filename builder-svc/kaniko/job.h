/* The Kaniko Job that builds one gateway image.
 *
 * Its name and that of its first container are those of WSO2's operator. That container's
 * termination message is the image's digest, or the end of the log after a failure.
 */
#ifndef BUILDER_SVC_KANIKO_JOB_H
#define BUILDER_SVC_KANIKO_JOB_H

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/api/resources.h"
#include "lib/base/vec.h"

struct arena;
struct build_recipe;
struct build_request;
struct conf_pod;
struct json;

/* Which build a Job stands for. */
#define LABEL_INPUT_HASH "apim.wso2.com/input-hash" /* job_hash_label() */
#define ANNOTATION_IMAGE "apim.wso2.com/image"	    /* where to */

/* "queued": suspended; "running"; "idle": it has ended or cannot start, and holds no slot. */
#define LABEL_BUILD_STATE "apim.wso2.com/build-state"
#define ANNOTATION_QUEUED_AT "apim.wso2.com/queued-at" /* seconds since 1970 */

#define ANNOTATION_CONFIG "apim.wso2.com/config" /* fingerprint of the configuration */

/* In buildNamespace. */
#define ANNOTATION_DOCUMENTS "apim.wso2.com/documents" /* how many copies its pod waits for */
#define ANNOTATION_OWNER "apim.wso2.com/owner"	       /* the API, whose name may exceed a label */

#define CONTAINER_COMPILE "compile" /* the first stage */

struct job {
	const char *config;
	const char *name;
	const char *api;
	const char *api_ns;
	const char *build_namespace; /* it then mounts copies (copies.h); NULL: the API's */
	const struct json *mounts;   /* as in struct build_request, of the Job's namespace */
	const struct build_request *request;
	const char *force;	   /* "": not forced */
	const char *kaniko_image;  /* as nodes pull it */
	const char *toolkit_image; /* the recipe's, as nodes pull it */
	int64_t queued_at;	   /* 0: it runs at once */
	bool plain_http;	   /* the registry speaks no TLS */
	const char *credentials;   /* Secret with .dockerconfigjson beside the Job; NULL: none */
	struct vec arguments;	   /* const char *: of the administrator, last */
	const char *registry;	   /* host and port */
	/* NULL: none, or the default. */
	const char *ca;
	struct resources resources;
	const char *service_account;
	const struct conf_pod *pod;
	const struct build_recipe *recipe; /* NULL: Kaniko builds the whole Dockerfile */
	bool rootless;			   /* builder append (ADR 132); needs a recipe */
	bool is_side_by_side; /* both stages start together, and the second waits at a pipe */
	bool cluster_user_ids;
};

struct json *job_labels(struct arena *a, const struct job *j); /* also of its pod */

/* "<api>-kaniko", at most 63 characters: the name also becomes a label. */
const char *job_name(struct arena *a, const char *api);

/* The same with what tells builds apart: updateTimeStamp if it can be part of a name, else digits
 * of the hash. */
const char *job_name_by_attempt(struct arena *a, const char *api, const struct build_request *r);
const char *job_name_by_hash(struct arena *a, const char *api, const struct build_request *r);
const char *job_name_by_all(struct arena *a, const char *api, const struct build_request *r);

/* The API that a Job was made for; its name is NULL for a stranger's Job. */
struct ref job_api(const struct json *job);

/* Of the ConfigMap with the copy of a document; they are counted from 0. */
const char *job_copy_name(struct arena *a, const char *job, size_t document);

const char *job_container_name(struct arena *a, const char *api); /* of the one that pushes */

bool job_is_rootless(const struct json *job);

/* As much of the input hash as a label holds. */
const char *job_hash_label(struct arena *a, const char *input_hash);

/* This Job builds (or has built) what is requested. */
bool job_is_for(struct arena *a, const struct json *job, const struct build_request *r);

#endif
