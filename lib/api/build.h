/* The record of a build: two annotations of ConfigMap <api>-dockerfile (ADR 5). api-svc writes the
 * request (apim.wso2.com/build), and builder-svc the result (apim.wso2.com/build-result).
 *
 * Both are JSON objects that users can edit. Reading checks every field, and a damaged annotation
 * counts as absent.
 */
#ifndef LIB_API_BUILD_H
#define LIB_API_BUILD_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct json;

/* On Jobs: the namespace of the API, which is not the Job's if buildNamespace is set. */
#define LABEL_OWNER_NAMESPACE "apim.wso2.com/owner-namespace"

/* The one file of a gateway's image: where the toolkit writes it, and where the gateway reads it.
 */
#define BUNDLE_OUTPUT "/out/documents.jsonl"
#define BUNDLE_IN_IMAGE "/etc/gateway/documents.jsonl"

#define GATEWAY_CONF_KEY "micro-gw.conf" /* the entry of Secret <api>-mgw-conf */

/* On Jobs, and a label of images: build_force(). Absent: the build is not forced. */
#define ANNOTATION_FORCE "apim.wso2.com/force"

#define IMAGE_LABEL "org.opencontainers.image." /* the prefix of its labels */

/* An image is the runtime image, the bundle that the toolkit makes of the documents, and labels. */
struct build_recipe {
	const char *toolkit_image;
	const char *runtime_image;
	const struct json *labels; /* an object of strings */
};

/* Written by api-svc. */
struct build_request {
	const char *input_hash;	      /* SHA-256 over everything that shapes the image, 64
					 hex digits */
	const char *contract_sha256;  /* what the Job's toolkit must arrive at; NULL:
					 not checked */
	const char *documents_sha256; /* the same for the file of documents */
	const char *image;	      /* registry/repository:tag, without scheme */
	struct vec definitions;	      /* const char *: ConfigMaps of the documents, in their
					 order */
	/* const char *: the document's entry in each of them, since version 1.x left one more
	   there; empty: the only one. */
	struct vec entries;
	int64_t generation;  /* of the API */
	bool override;	     /* build once for this generation although the image exists */
	const char *attempt; /* spec.updateTimeStamp: build once for this value; NULL: none */
	/* What administrators want the Job to see:
	   [{"kind":"Secret","name":…,"path":…,"subPath":…}], ConfigMaps and Secrets of the API's
	   namespace; without a path as environment. NULL: none. */
	const struct json *mounts;
	const struct build_recipe *recipe; /* NULL: an older api-svc wrote only the Dockerfile */
	const char *unpulled;		   /* a digest that gateways cannot pull; NULL: none */
};

enum build_state {
	BUILD_READY,   /* the image exists */
	BUILD_QUEUED,  /* enough others are being built */
	BUILD_WAITING, /* the registry cannot be asked, or none is configured */
	BUILD_FAILED,  /* the last attempt failed; another follows at retry_at */
};

/* Written by builder-svc. Unset texts are NULL. */
struct build_result {
	enum build_state state;
	const char *input_hash; /* of the request it answers; one of another hash is
				   history */
	const char *force;	/* build_force() of that request */
	const char *image;
	const char *digest;  /* "sha256:…", when ready */
	const char *source;  /* "build" or "registry", when ready */
	const char *builder; /* "kaniko", "append" or "direct", with source "build" */
	const char *reason;  /* of condition Built, unless ready */
	const char *message;
	const char *job; /* that was last looked at */
	const char *job_uid;
	int64_t since;	    /* when queued: seconds since 1970; 0: its turn has come */
	int64_t attempts;   /* failed ones */
	int64_t retry_at;   /* seconds since 1970 */
	const char *config; /* fingerprint of the registry settings in use */
	bool rootless;	    /* the namespace has refused a build that runs as root */
};

/* Both are false when the object has no such annotation or a damaged one. NULL
 * object: false. */
bool build_request_read(struct arena *a, const struct json *config_map, struct build_request *ret);
bool build_result_read(struct arena *a, const struct json *config_map, struct build_result *ret);

struct build_record {
	bool has_request;
	bool has_result;
	bool is_answered; /* the result is about the request */
	struct build_request request;
	struct build_result result;
};

/* Both of them. An absent one is all zero. */
struct build_record build_record_read(struct arena *a, const struct json *config_map);

/* The annotation's value; equal structs give equal bytes. */
char *build_request_text(struct arena *a, const struct build_request *r);
char *build_result_text(struct arena *a, const struct build_result *r);

/* What a forced build is to be done once for; "" if the build is not forced. */
const char *build_force(struct arena *a, const struct build_request *r);

/* The result answers this request (whatever the answer is). */
bool build_answers(
	struct arena *a, const struct build_result *result, const struct build_request *request);

const char *build_state_name(enum build_state s); /* "ready", "queued", "waiting", "failed" */

#endif
