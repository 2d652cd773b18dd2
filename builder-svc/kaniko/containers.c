#include "builder-svc/kaniko/containers.h"

#include "builder-svc/kaniko/job.h"
#include "lib/api/build.h"
#include "lib/api/dockerfile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define DOCKER_CONFIG "/kaniko/.docker" /* Kaniko's folder for credentials of registries */
#define CA_FOLDER "/kaniko/registry"
#define DOCKERFILE_FOLDER "/kaniko/recipe"
/* The environment variable for compile and push containers that run in parallel. It names the pipe
 * through which the push container learns whether the compiled gateway passed its test. */
#define PROOF_PIPE "{'name':'PROOF_PIPE','value':'/out/proof'}"

enum {
	USER_ID = 10001,
};

/* ---- arguments ---- */

/* Builds a --label argument. Each "$" is doubled, because Kubernetes expands "$(NAME)" in
 * arguments. */
static const char *label_argument(struct arena *a, const char *key, const char *value)
{
	struct str s;

	str_init(&s, a, SIZE_MAX);
	str_addf(&s, "--label=%s=", key);
	for (const char *c = value; *c; c++)
		if (*c == '$')
			str_addn(&s, "$$", 2);
		else
			str_addn(&s, c, 1);
	return s.ptr;
}

/* Returns the variables with the hashes that the toolkit's output must match. */
static struct json *expected_hashes(struct arena *a, const struct build_request *r)
{
	struct json *env = json_array(a);

	if (r->contract_sha256)
		json_add(env, json_format(a, "{'name':'CONTRACT_SHA256','value':%s}",
				      r->contract_sha256));
	if (r->documents_sha256)
		json_add(env, json_format(a, "{'name':'DOCUMENTS_SHA256','value':%s}",
				      r->documents_sha256));
	return env;
}

static struct json *kaniko_arguments(struct arena *a, const struct job *j)
{
	struct json *args = json_array(a);

	/* Without a recipe, Kaniko runs the whole Dockerfile, which also compiles the documents.
	 * With one, another container compiles, and Kaniko runs only the last stage. A rootless
	 * build uses no Dockerfile. */
	if (!j->recipe) {
		json_add_str(a, args, "--dockerfile=/usr/wso2/dockerfile/" DOCKERFILE_KEY);
		json_add_str(a, args, "--context=/usr/wso2/");
	} else if (!j->rootless) {
		json_add_str(a, args, "--dockerfile=" DOCKERFILE_FOLDER "/" DOCKERFILE_KEY);
		json_add_str(a, args, "--context=/kaniko/context");
		json_add_str(a, args, "--reproducible");
		/* Kaniko refuses to run outside a container, and under cgroup v2 it may fail to
		 * detect a container that has no overlayfs. --force skips that check. */
		json_add_str(a, args, "--force");
	}
	json_add_str(a, args, arena_printf(a, "--destination=%s", j->request->image));
	json_add_str(a, args, "--digest-file=/dev/termination-log");
	/* Detect changed files by name, size and time instead of hashing them. */
	json_add_str(a, args, "--snapshot-mode=redo");
	/* kind puts this file into every container and makes it undeletable, so Kaniko would fail
	 * whenever it clears its file system. */
	json_add_str(a, args, "--ignore-path=/product_uuid");
	/* If Kaniko compiles the documents, it gets the expected hashes as build arguments. */
	if (!j->recipe)
		json_foreach (hash, expected_hashes(a, j->request))
			json_add_str(a, args,
				arena_printf(a, "--build-arg=%s=%s", json_get_str(hash, "name"),
					json_get_str(hash, "value")));
	if (j->ca)
		json_add_str(a, args,
			arena_printf(
				a, "--registry-certificate=%s=" CA_FOLDER "/ca.crt", j->registry));
	if (j->plain_http) {
		json_add_str(a, args, "--insecure");
		json_add_str(a, args, "--insecure-pull");
	}
	if (j->recipe)
		json_foreach (label, j->recipe->labels)
			json_add_str(a, args, label_argument(a, json_key(label), json_str(label)));
	/* The label changes the digest, so that a forced build replaces the pods. */
	if (j->recipe && *j->force)
		json_add_str(a, args, label_argument(a, ANNOTATION_FORCE, j->force));
	vec_foreach (const char *, argument, &j->arguments)
		json_add_str(a, args, argument);
	return args;
}

/* ---- volumes ---- */

static void add_volume(struct arena *a, struct json *volumes, struct json *mounts, const char *name,
	struct json *source, const char *path, const char *sub_path)
{
	struct json *volume = json_object(a);

	json_set_str(a, volume, "name", name);
	/* `source` has a single member, such as "secret" or "configMap". */
	json_set(a, volume, json_key(json_first(source)), json_dup(a, json_first(source)));
	json_add(volumes, volume);
	json_add(mounts,
		json_prune(json_format(a, "{'name':%s,'mountPath':%s,'subPath':%s,'readOnly':true}",
			name, path, sub_path)));
}

/* Returns a volume source for a ConfigMap, or for one entry of it. Selecting an entry is needed for
 * ConfigMaps in which version 1.x of the operator left an extra entry that must not be compiled. */
static struct json *config_map_source(struct arena *a, const char *config_map, const char *entry)
{
	struct json *items = entry ? json_format(a, "[{'key':%s,'path':%s}]", entry, entry) : NULL;

	return json_format(a, "{'configMap':%j}",
		json_prune(json_format(a, "{'name':%s,'items':%j}", config_map, items)));
}

/* Reports whether the administrator mounts a Docker configuration. It then replaces ours, because
 * Kubernetes refuses two mounts at one path. */
static bool mounts_docker_config(const struct job *j)
{
	json_foreach (m, j->mounts) {
		const char *path = json_get_str(m, "path");

		if (path && str_starts(path, DOCKER_CONFIG))
			return true;
	}
	return false;
}

/* Mounts the documents and settings. In a build namespace, the Job's copies of them are mounted
 * (copies.h). */
static void inputs_mount(
	struct arena *a, const struct job *j, struct json *volumes, struct json *mounts)
{
	const struct build_request *r = j->request;

	for (size_t i = 0; i < r->definitions.n; i++) {
		struct json *source;

		if (j->build_namespace)
			source = config_map_source(a, job_copy_name(a, j->name, i), NULL);
		else
			source = config_map_source(a, r->definitions.at[i],
				i < r->entries.n ? r->entries.at[i] : NULL);
		add_volume(a, volumes, mounts, arena_printf(a, "swagger-%zu", i + 1), source,
			arena_printf(a, "/usr/wso2/swagger/project-%zu", i + 1), NULL);
	}
	if (!j->recipe) {
		add_volume(a, volumes, mounts, "dockerfile",
			config_map_source(a, arena_printf(a, "%s-dockerfile", j->api), NULL),
			"/usr/wso2/dockerfile", NULL);
		add_volume(a, volumes, mounts, "policy",
			json_format(a, "{'configMap':{'name':'policy-configmap','optional':true}}"),
			"/usr/wso2/policy", NULL);
	}
	add_volume(a, volumes, mounts, "mgwconf",
		json_format(a, "{'secret':{'secretName':%s}}",
			j->build_namespace ? j->name : arena_printf(a, "%s-mgw-conf", j->api)),
		"/usr/wso2/mgwconf", NULL);
}

/* Passes a file to the pod through an annotation and the downward API, so that no container can
 * change it. */
static struct json *annotation_file(
	struct arena *a, struct json *pod, const char *key, const char *file, const char *text)
{
	json_set_str(a, json_sub(a, json_sub(a, pod, "metadata"), "annotations"), key, text);
	return json_format(a, "{'downwardAPI':{'items':[{'path':%s,'fieldRef':{'fieldPath':%s}}]}}",
		file, arena_printf(a, "metadata.annotations['%s']", key));
}

static void push_files_mount(struct arena *a, const struct job *j, struct json *pod,
	struct json *volumes, struct json *mounts)
{
	if (j->recipe && !j->rootless)
		add_volume(a, volumes, mounts, "recipe",
			annotation_file(a, pod, "apim.wso2.com/dockerfile", DOCKERFILE_KEY,
				dockerfile_last_stage(a, j->recipe)),
			DOCKERFILE_FOLDER, NULL);
	if (j->ca)
		add_volume(a, volumes, mounts, "registry-ca",
			annotation_file(a, pod, "apim.wso2.com/registry-ca", "ca.crt", j->ca),
			CA_FOLDER, NULL);
	if (j->credentials && !mounts_docker_config(j))
		add_volume(a, volumes, mounts, "docker-config",
			json_format(a,
				"{'secret':{'secretName':%s,'items':[{'key':'.dockerconfigjson',"
				"'path':'config.json'}]}}",
				j->credentials),
			DOCKER_CONFIG, NULL);
}

/* Mounts the extra Secrets and ConfigMaps that are configured for builds. Those without a path are
 * returned as the container's envFrom list. */
static struct json *configured_mounts_add(
	struct arena *a, const struct job *j, struct json *volumes, struct json *mounts)
{
	struct json *env_from = json_array(a);
	size_t number = 0;

	json_foreach (m, j->mounts) {
		const char *name = json_get_str(m, "name");
		const char *path = json_get_str(m, "path");
		bool secret = str_eq(json_get_str(m, "kind"), "Secret");

		if (path)
			add_volume(a, volumes, mounts, arena_printf(a, "mount-%zu", ++number),
				json_format(a,
					secret ? "{'secret':{'secretName':%s}}"
					       : "{'configMap':{'name':%s}}",
					name),
				path, json_get_str(m, "subPath"));
		else
			json_add(env_from, json_format(a,
						   secret ? "{'secretRef':{'name':%s}}"
							  : "{'configMapRef':{'name':%s}}",
						   name));
	}
	return env_from;
}

/* ---- containers ---- */

/* Returns a container's resources. There is always a CPU limit, because a ResourceQuota on
 * limits.cpu requires one. */
static struct json *build_resources(struct arena *a, const struct job *j)
{
	struct resources r = j->resources;

	/* Parallel containers each request half, because Kubernetes adds their requests up. */
	resources_default(&r, j->is_side_by_side
				      ? &(struct resources){ "50m", "64Mi", "2000m", "1Gi" }
				      : &(struct resources){ "100m", "128Mi", "2000m", "1Gi" });
	return resources_json(a, &r);
}

/* Kaniko must run as root with a few capabilities: it unpacks images over its own file system,
 * changes the owners of files, and may switch users for a RUN. Pod Security `baseline` allows
 * these. */
static struct json *security_context(struct arena *a, const struct job *j, bool is_root)
{
	if (is_root)
		return json_format(a,
			"{'runAsUser':0,'allowPrivilegeEscalation':false,'capabilities':{"
			"'drop':['ALL'],'add':['CHOWN','DAC_OVERRIDE','FOWNER','SETGID','SETUID']}}");
	return json_format(a,
		"{'runAsNonRoot':true,'runAsUser':%j,'allowPrivilegeEscalation':false,'capabilities':{'drop':['ALL']}}",
		j->cluster_user_ids ? NULL : json_number(a, USER_ID));
}

static struct json *push_container(
	struct arena *a, const struct job *j, const struct json *mounts, struct json *env_from)
{
	struct json *c = json_format(a,
		"{'name':%s,'image':%s,'imagePullPolicy':'IfNotPresent','args':%j,'volumeMounts':%j,"
		"'terminationMessagePolicy':'FallbackToLogsOnError','resources':%j,'securityContext':%j}",
		job_container_name(a, j->api), j->kaniko_image, kaniko_arguments(a, j), mounts,
		build_resources(a, j), security_context(a, j, !j->rootless));

	if (json_len(env_from) > 0)
		json_set(a, c, "envFrom", env_from);
	/* Both commands take the base image, the compiled bundle, and the bundle's destination. */
	if (j->recipe)
		json_set(a, c, "command",
			json_format(a, "[%s,%s,%s,%s]",
				j->rootless ? "/kaniko/append" : "/kaniko/build",
				j->recipe->runtime_image, BUNDLE_OUTPUT,
				j->rootless ? BUNDLE_IN_IMAGE : BUNDLE_IN_CONTEXT));
	if (j->is_side_by_side)
		json_set(a, c, "env", json_format(a, "[" PROOF_PIPE "]"));
	return c;
}

/* Builds the container that compiles the documents. It handles untrusted input, so it gets neither
 * the credentials nor the Dockerfile under /kaniko. */
static struct json *compile_container(
	struct arena *a, const struct job *j, struct json *mounts, const struct json *push_mounts)
{
	struct json *env = expected_hashes(a, j->request);

	json_foreach (m, push_mounts)
		if (!str_starts(json_get_str(m, "mountPath"), "/kaniko/"))
			json_add(mounts, json_dup(a, m));
	if (j->is_side_by_side)
		json_add(env, json_format(a, PROOF_PIPE));
	return json_format(a,
		"{'name':'" CONTAINER_COMPILE
		"','image':%s,'command':['/usr/bin/build-gateway','/usr/wso2','/out'],"
		"'env':%j,'terminationMessagePolicy':'FallbackToLogsOnError',"
		"'volumeMounts':%j,'resources':%j,'securityContext':%j}",
		j->toolkit_image, env, mounts, build_resources(a, j),
		security_context(a, j, false));
}

void containers_add(struct arena *a, const struct job *j, struct json *pod)
{
	struct json *spec = json_sub(a, pod, "spec");
	struct json *volumes = json_array(a);
	struct json *push_mounts = json_array(a);
	/* Without a recipe there is no compile container, so the push container gets the inputs. */
	struct json *input_mounts = j->recipe ? json_array(a) : push_mounts;
	struct json *init = json_array(a);
	struct json *containers = json_array(a);
	struct json *env_from;

	inputs_mount(a, j, volumes, input_mounts);
	push_files_mount(a, j, pod, volumes, push_mounts);
	env_from = configured_mounts_add(a, j, volumes, push_mounts);
	if (j->recipe) {
		json_add(volumes, json_format(a, "{'name':'out','emptyDir':{}}"));
		json_add(push_mounts, json_format(a, "{'name':'out','mountPath':'/out'}"));
	}
	json_add(containers, push_container(a, j, push_mounts, env_from));
	if (j->recipe)
		json_add(j->is_side_by_side ? containers : init,
			compile_container(a, j, input_mounts, push_mounts));
	json_set(a, spec, "initContainers", json_len(init) > 0 ? init : NULL);
	json_set(a, spec, "containers", containers);
	json_set(a, spec, "volumes", volumes);
}
