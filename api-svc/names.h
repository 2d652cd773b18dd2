/* Names of the objects that belong to one API; users and scripts rely on them. */
#ifndef API_SVC_NAMES_H
#define API_SVC_NAMES_H

#include <stddef.h>

#include "lib/api/object.h"

struct arena;

#define CLIENT_TRUST_SECRET                                                                        \
	"gateway-clients" /* the user's: whom clients have to be vouched for by */
#define BACKEND_JWT_SECRET                                                                         \
	"gateway-backend-jwt" /* the user's: tls.key signs what backends are told */

/* Entries of a stage's Secret, which the launcher reads as files. */
#define STAGE_ACCEPTED "conf"
#define STAGE_ACCEPTED_REVISION "revision"
#define STAGE_CANDIDATE "candidate"
#define STAGE_CANDIDATE_REVISION "candidate.revision"
#define STAGE_DOCUMENTS "documents.sha256"
#define STAGE_NEW_ISSUERS "new-issuers"

/* Further entries of a member's Secret. Those of its candidate have STAGE_CANDIDATE_PREFIX, except
 * for the bundle, whose name ends with its hash. */
#define STAGE_CANDIDATE_PREFIX "candidate."
#define STAGE_BUNDLE_PREFIX "bundle."
#define STAGE_ENVIRONMENT "environment"
#define STAGE_BASE_PATHS "base-paths"
#define STAGE_NESTING "nesting"	  /* see stage/footprint.h; pods do not read it */
#define STAGE_BACKENDS "backends" /* see rollout/backend_wait.h */
#define STAGE_LEAVING "leaving"	  /* makes the pods close the connections of the member's clients */

char *names_dockerfile(struct arena *a, const char *api);   /* ConfigMap <api>-dockerfile */
char *names_gateway_conf(struct arena *a, const char *api); /* Secret <api>-mgw-conf */

/* Returns the name that stands for a ConfigMap in an API without a document. Only its copy for the
 * build exists. */
char *names_stub(struct arena *a, const char *api);

/* ConfigMap <cm>-mgw where the document's ConfigMap is called after the API, as apictl calls it;
 * else <api>-mgw-<cm>, since other APIs may be made from it, too. */
char *names_processed(struct arena *a, const char *api, const char *definition);
char *names_processed_long(struct arena *a, const char *api, const char *definition);

/* The other way round; NULL: no document has a copy of that name. */
char *names_document(struct arena *a, const char *api, const char *processed);

/* PortalAPI <api> of the first document, <api>.2 of the second, and so on. */
char *names_portal_api(struct arena *a, const char *api, size_t document);

/* Secret <api>-credentials-<security> */
char *names_credentials(struct arena *a, const char *api, const char *security);

char *names_deny_lists(struct arena *a, const char *api); /* Secret <api>-deny-lists */

/* Secret <api>-stage-<hash of the pod template> */
char *names_stage(struct arena *a, const char *api, const char *hash);

/* Secret <api>.member-of.<gateway>, with the revisions that a member offers to a SharedGateway. */
char *names_member(struct arena *a, const char *api, const char *gateway);

/* Secret <gateway>.state, in which a SharedGateway describes itself to its members. */
char *names_gateway_state(struct arena *a, const char *gateway);

/* mgw<api>; the end of a name of more than 60 characters becomes digits of its hash. */
char *names_gateway_container(struct arena *a, const char *api);

/* "products" is of the API's namespace, "products.backends" of namespace backends. */
struct ref names_target_endpoint(struct arena *a, const char *ns, const char *name);

#endif
