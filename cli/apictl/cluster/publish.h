/* What add and update have in common: documents into ConfigMaps, an API that names them. */
#ifndef CLI_APICTL_CLUSTER_PUBLISH_H
#define CLI_APICTL_CLUSTER_PUBLISH_H

#include <stddef.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/cluster/document.h"
#include "lib/api/apictl.h"
#include "lib/base/attr.h"

struct json;

/* ERR_INVALID when a gateway cannot be called so. */
bool api_name_check(const char *name, struct err *err) MUST_CHECK;

/* What add and update can tell about their flags before they ask a server. */
bool publish_check_args(struct cli *cli, const struct args *args, struct err *err) MUST_CHECK;

/* A condition of its status by type; NULL if it has none. */
const struct json *api_condition(const struct json *api, const char *type);

/* Reads one object of the command's namespace; *ret is NULL if there is none. */
bool publish_get(struct cli *cli, enum kind kind, const char *name, const struct json **ret,
	struct err *err) MUST_CHECK;

/* The API of that name; ERR_NOT_FOUND if there is none. */
bool publish_get_api(
	struct cli *cli, const char *name, const struct json **ret, struct err *err) MUST_CHECK;

/* All APIPolicies (struct object *). *ret_is_known is false if the user may not list them, as is
 * usual for teams, or if the cluster lacks the kind. */
bool api_policies_list(
	struct cli *cli, struct vec *ret, bool *ret_is_known, struct err *err) MUST_CHECK;

/* ConfigMaps that an API's spec names, in order (const char *). */
void publish_definitions(struct arena *a, const struct json *api, struct vec *ret);

/* spec.definition.fromService; NULL: it is not set. */
const char *publish_followed_service(const struct json *api);

/* The name of an API other than `api` whose spec names the ConfigMap; NULL: there is none. */
bool publish_other_user(struct cli *cli, const char *config_map, const char *api, const char **ret,
	struct err *err) MUST_CHECK;

/* Makes `name` hold exactly the document and prints what became of it. An existing entry keeps its
 * key. live NULL: it does not exist; ERR_CONFLICT if it does by now. */
bool publish_document(struct cli *cli, const char *name, const struct document *d,
	const struct json *live, struct err *err) MUST_CHECK;

/* Creates an API or ConfigMap (live NULL) or patches it, and prints what became of it. */
bool publish_object(
	struct cli *cli, struct json *body, const struct json *live, struct err *err) MUST_CHECK;

/* An edit of an API that is rolled back has no effect yet. api may be NULL. */
void publish_warn_of_rollback(const struct json *api);

/* Tells a person at a terminal how to follow what the operator makes of it. */
void publish_name_next_step(const struct cli *cli, const char *name);

/* Returns a merge patch for the API, with only the fields whose flags were given. */
struct json *publish_api_body(struct arena *a, const struct cli *cli, const struct args *args);

/* Adds spec.definition to that patch: the Service to follow, or else the names of the documents'
 * ConfigMaps (const char *). `live` is the existing API, or NULL. */
void publish_set_definition(struct arena *a, struct json *body, const char *service,
	const struct vec *configmaps, const struct json *live);

/* Reads "sharedgateway/NAME", or else the name of an API. */
struct ref publish_target(const struct cli *cli, const char *word);

/* Fails with ERR_NOT_FOUND if the object does not exist. */
bool publish_get_target(
	struct cli *cli, struct ref target, const struct json **ret, struct err *err) MUST_CHECK;

#endif
