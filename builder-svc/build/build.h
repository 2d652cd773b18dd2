/* The build of one API: everything that a reconcile decides from.
 *
 * Each part is read from the world by its own file. A part whose objects are not in the world yet
 * is empty, so the struct is valid in every round of `needs`.
 */
#ifndef BUILDER_SVC_BUILD_BUILD_H
#define BUILDER_SVC_BUILD_BUILD_H

#include "builder-svc/build/builder.h"
#include "builder-svc/registry/amazon.h"
#include "builder-svc/registry/image.h"
#include "builder-svc/registry/lookup.h"
#include "lib/api/build.h"
#include "lib/conf/conf.h"

struct needs;
struct world;

/* The operator's configuration, checked against the request. */
struct build_config {
	bool is_read;
	struct conf conf;
	const char *ns;		 /* where the build runs: buildNamespace, or that of the API */
	const char *fingerprint; /* changes with the configuration and the registry's Secret */
	const char *problem;	 /* why nothing can be built, with the remedy; NULL: none */
	const char *problem_reason;
	bool image_is_foreign; /* the problem: the requested name is not one of this API */
	struct image image;    /* valid without a problem */
	struct ecr_place ecr;  /* AMAZON_ECR: where tokens come from */
};

/* Credentials of the registry: see auth.h. */
struct build_auth {
	const struct json *secret; /* the administrator's Secret; NULL: missing */
	struct login login;
	const char *push_config; /* a .dockerconfigjson; NULL: no credentials */
	bool lacks_pull_config;	 /* gateways need a pull password, and there is none */
	bool lacks_token;	 /* push_config needs a token of Amazon's */
};

struct build {
	struct arena *arena;
	const struct world *w;
	const struct json *config_map; /* <api>-dockerfile */
	const char *version;	       /* of config_map, the precondition of a result; NULL: none */
	struct build_record record;    /* has no request while the API is being deleted */
	struct build_config config;
	struct build_auth auth;
	struct lookup lookup;
	const struct builder *builder;
	struct attempt attempt;
	const void *builder_data; /* private to the builder */
};

/* Reads all but auth and the builder's members. */
void build_read(struct arena *a, const struct world *w, struct build *ret);
void build_inputs_need(const struct build *b, struct needs *n);

/* Sets config.problem, unless there is one already. */
void build_problem_set(struct build *b, const char *reason, const char *message);

const char *build_config_map_name(const struct build *b);
const char *build_settings_name(const struct build *b); /* of the Secret with the hooks */

/* A team can edit its request. NULL: the recipe is not of the configured images, and
 * build_recipe_problem says so. */
const struct build_recipe *build_recipe_trusted(const struct build *b);
const char *build_recipe_problem(const struct build *b);

/* The namespace of the build has refused root. That of an API is not tried again. buildNamespace is
 * tried for each request, so that its administrator can admit Kaniko later. */
bool build_root_was_refused(const struct build *b);

/* The API exists and has spec.image. */
bool build_image_is_provided(const struct build *b);

/* The recorded result is about the request, and has that state. */
bool build_result_is(const struct build *b, enum build_state state);

/* The image is recorded as ready, but gateways cannot pull it. */
bool build_is_unpulled(const struct build *b);

/* The image is recorded as ready, and there is no doubt of it. */
bool build_is_done(const struct build *b);

#endif
