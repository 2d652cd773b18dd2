#include "builder-svc/kaniko/job.h"

#include "lib/api/build.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/api/resources.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

#define DOCKER_CONFIG "/kaniko/.docker" /* Kaniko's folder for credentials of registries */
#define CA_FOLDER "/kaniko/registry"
#define ANNOTATION_CA "apim.wso2.com/registry-ca" /* mounted by the downward API */
#define PROOF_PIPE "{'name':'PROOF_PIPE','value':'/out/proof'}"

enum {
	NAME_MAX_CHARS = 63, /* of a label and of a container */
	HASH_LABEL_DIGITS = 40,
	SUFFIX_DIGITS = 8,
	ATTEMPT_MAX = 16,
	POD_DEADLINE_S = 570, /* the pod ends first, so that its log can still be read */
	JOB_DEADLINE_S = 600,
	KEEP_FINISHED_S = 3600,
};

/* ---- names ---- */

/* `<stem><end>` within `max` characters; what is cut off is replaced by digits of its hash. */
static const char *fitted(struct arena *a, const char *stem, const char *end, size_t max)
{
	size_t room = max - strlen(end);
	char *digits;

	if (strlen(stem) <= room)
		return arena_printf(a, "%s%s", stem, end);
	digits = sha256_hex(a, stem, strlen(stem));
	return arena_printf(a, "%.*s-%.*s%s", (int)(room - SUFFIX_DIGITS - 1), stem, SUFFIX_DIGITS,
		digits, end);
}

const char *job_name(struct arena *a, const char *api)
{
	return fitted(a, api, "-kaniko", NAME_MAX_CHARS);
}

static const char *with_digits(struct arena *a, const char *api, const char *digits)
{
	return fitted(
		a, api, arena_printf(a, "-kaniko-%.*s", SUFFIX_DIGITS, digits), NAME_MAX_CHARS);
}

const char *job_name_by_all(struct arena *a, const char *api, const struct build_request *r)
{
	char *text = arena_printf(a, "%s/%s/%s", r->input_hash, build_force(a, r), r->image);

	return with_digits(a, api, sha256_hex(a, text, strlen(text)));
}

const char *job_name_by_hash(struct arena *a, const char *api, const struct build_request *r)
{
	return *build_force(a, r) ? job_name_by_all(a, api, r) : with_digits(a, api, r->input_hash);
}

const char *job_name_by_attempt(struct arena *a, const char *api, const struct build_request *r)
{
	const char *attempt = r->attempt;

	if (str_empty(attempt) || strlen(attempt) > ATTEMPT_MAX || !name_is_label(attempt))
		return job_name_by_hash(a, api, r);
	return fitted(a, api, arena_printf(a, "-kaniko-%s", attempt), NAME_MAX_CHARS);
}

const char *job_hash_label(struct arena *a, const char *input_hash)
{
	return arena_printf(a, "%.*s", HASH_LABEL_DIGITS, input_hash);
}

bool job_is_for(struct arena *a, const struct json *job, const struct build_request *r)
{
	const char *force = meta_annotation(job, ANNOTATION_FORCE);
	const char *documents = meta_annotation(job, ANNOTATION_DOCUMENTS);

	return str_eq(meta_label(job, LABEL_INPUT_HASH), job_hash_label(a, r->input_hash)) &&
	       str_eq(meta_annotation(job, ANNOTATION_IMAGE), r->image) &&
	       str_eq(force ? force : "", build_force(a, r)) &&
	       (!documents || str_eq(documents, arena_printf(a, "%zu", r->definitions.n)));
}

struct ref job_api(const struct json *job)
{
	json_foreach (owner, json_path(job, "metadata", "ownerReferences", NULL))
		if (kind_by_name(json_get_str(owner, "kind")) == KIND_API)
			return (struct ref){ KIND_API, ref_of(job).ns,
				json_get_str(owner, "name") };
	return (struct ref){ KIND_API, meta_label(job, LABEL_OWNER_NAMESPACE),
		meta_annotation(job, ANNOTATION_OWNER) };
}

const char *job_copy_name(struct arena *a, const char *job, size_t document)
{
	return arena_printf(a, "%s-%zu", job, document + 1);
}

/* Containers have no dots in their names. */
static const char *container_name(struct arena *a, const char *api)
{
	char *name = arena_dup(a, fitted(a, api, "gen-container", NAME_MAX_CHARS));

	for (char *p = name; *p; p++)
		if (*p == '.')
			*p = '-';
	return name;
}

/* ---- the container ---- */

/* Command "append" makes the last stage, so that the digest depends on no clock. An administrator's
 * arguments may need all of Kaniko. */
static bool job_appends(const struct job *j)
{
	return j->recipe && (j->rootless || j->arguments.n == 0);
}

/* Kubernetes replaces "$(NAME)" in an argument, and "$$" by "$". */
static const char *label_argument(struct arena *a, const char *key, const char *value)
{
	struct str s;

	str_init(&s, a, SIZE_MAX);
	str_addf(&s, "--label=%s=", key);
	for (const char *c = value; *c; c++)
		str_addn(&s, *c == '$' ? "$$" : c, *c == '$' ? 2 : 1);
	return s.ptr;
}

/* The variables of the first stage: the hashes that the toolkit must arrive at. */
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

static struct json *arguments(struct arena *a, const struct job *j)
{
	struct json *args = json_array(a);

	json_add_str(a, args, "--dockerfile=/usr/wso2/dockerfile/Dockerfile");
	json_add_str(a, args, "--context=/usr/wso2/");
	json_add_str(a, args, arena_printf(a, "--destination=%s", j->request->image));
	json_add_str(a, args, "--digest-file=/dev/termination-log");
	/* One look at names, sizes and times instead of one at every byte. */
	json_add_str(a, args, "--snapshot-mode=redo");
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
	if (job_appends(j))
		json_foreach (label, j->recipe->labels)
			json_add_str(a, args, label_argument(a, json_key(label), json_str(label)));
	/* A forced build replaces the pods, which takes another digest. */
	if (job_appends(j) && *j->force)
		json_add_str(a, args, label_argument(a, ANNOTATION_FORCE, j->force));
	vec_foreach (const char *, argument, &j->arguments)
		json_add_str(a, args, argument);
	return args;
}

static void add_volume(struct arena *a, struct json *volumes, struct json *mounts, const char *name,
	struct json *source, const char *path, const char *sub_path)
{
	struct json *volume = json_object(a);

	json_set_str(a, volume, "name", name);
	json_set(a, volume, json_key(json_first(source)), json_dup(a, json_first(source)));
	json_add(volumes, volume);
	json_add(mounts,
		json_prune(json_format(a, "{'name':%s,'mountPath':%s,'subPath':%s,'readOnly':true}",
			name, path, sub_path)));
}

/* Nothing but the document: version 1.x of the operator left an entry of its own, which would be
 * compiled as well. */
static struct json *document(struct arena *a, const char *config_map, const char *entry)
{
	struct json *items = entry ? json_format(a, "[{'key':%s,'path':%s}]", entry, entry) : NULL;

	return json_format(a, "{'configMap':%j}",
		json_prune(json_format(a, "{'name':%s,'items':%j}", config_map, items)));
}

/* Kubernetes refuses a pod with two mounts at one path, and the administrator's is a choice. */
static bool mounts_docker_config(const struct job *j)
{
	json_foreach (m, j->mounts) {
		const char *path = json_get_str(m, "path");

		if (path && str_starts(path, DOCKER_CONFIG))
			return true;
	}
	return false;
}

static void add_volumes(
	struct arena *a, const struct job *j, struct json *volumes, struct json *mounts)
{
	const struct build_request *r = j->request;

	for (size_t i = 0; i < r->definitions.n; i++)
		add_volume(a, volumes, mounts, arena_printf(a, "swagger-%zu", i + 1),
			j->build_namespace ? document(a, job_copy_name(a, j->name, i), NULL)
					   : document(a, r->definitions.at[i],
						     i < r->entries.n ? r->entries.at[i] : NULL),
			arena_printf(a, "/usr/wso2/swagger/project-%zu", i + 1), NULL);
	if (!j->build_namespace) {
		add_volume(a, volumes, mounts, "dockerfile",
			document(a, arena_printf(a, "%s-dockerfile", j->api), NULL),
			"/usr/wso2/dockerfile", NULL);
		add_volume(a, volumes, mounts, "policy",
			json_format(a, "{'configMap':{'name':'policy-configmap','optional':true}}"),
			"/usr/wso2/policy", NULL);
	}
	add_volume(a, volumes, mounts, "mgwconf",
		json_format(a, "{'secret':{'secretName':%s}}",
			j->build_namespace ? j->name : arena_printf(a, "%s-mgw-conf", j->api)),
		"/usr/wso2/mgwconf", NULL);
	if (j->ca)
		add_volume(a, volumes, mounts, "registry-ca",
			json_format(a,
				"{'downwardAPI':{'items':[{'path':'ca.crt','fieldRef':{'fieldPath':%s}}]}}",
				"metadata.annotations['" ANNOTATION_CA "']"),
			CA_FOLDER, NULL);
	if (j->credentials && !mounts_docker_config(j))
		add_volume(a, volumes, mounts, "docker-config",
			json_format(a,
				"{'secret':{'secretName':%s,'items':[{'key':'.dockerconfigjson',"
				"'path':'config.json'}]}}",
				j->credentials),
			DOCKER_CONFIG, NULL);
}

static struct json *mount_what_administrators_want(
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

static struct json *build_resources(struct arena *a, const struct job *j)
{
	struct resources r = { .limit_cpu = j->limit_cpu, .limit_memory = j->limit_memory };

	resources_default(&r, j->is_side_by_side
				      ? &(struct resources){ "50m", "64Mi", "2000m", "1Gi" }
				      : &(struct resources){ "100m", "128Mi", "2000m", "1Gi" });
	return resources_json(a, &r);
}

/* Kaniko unpacks images over its own root: it must be root there and may give files away, and a RUN
 * may change its user. It needs nothing else. A quota of limits.cpu admits no container without
 * that limit; where a gateway has room, its build has. */
static struct json *container(
	struct arena *a, const struct job *j, struct json *mounts, struct json *env_from)
{
	struct json *c = json_format(a,
		"{'name':%s,'image':%s,'imagePullPolicy':'IfNotPresent','args':%j,'volumeMounts':%j,"
		"'terminationMessagePolicy':'FallbackToLogsOnError',"
		"'resources':%j,"
		"'securityContext':{'runAsUser':0,'allowPrivilegeEscalation':false,'capabilities':{"
		"'drop':['ALL'],'add':['CHOWN','DAC_OVERRIDE','FOWNER','SETGID','SETUID']}}}",
		container_name(a, j->api), j->kaniko_image, arguments(a, j), mounts,
		build_resources(a, j));

	if (json_len(env_from) > 0)
		json_set(a, c, "envFrom", env_from);
	if (job_appends(j) && !j->rootless)
		json_set(a, c, "env",
			json_format(a, "[{'name':'APPEND','value':%s}]",
				arena_printf(a, "%s %s %s", j->recipe->runtime_image, BUNDLE_OUTPUT,
					BUNDLE_IN_IMAGE)));
	return c;
}

/* ---- without root ---- */

bool job_is_rootless(const struct json *job)
{
	const struct json *containers =
		json_path(job, "spec", "template", "spec", "containers", NULL);

	return json_is_true(
		json_path(json_first(containers), "securityContext", "runAsNonRoot", NULL));
}

/* Turns Kaniko's container into the second stage, and returns the first. The
 * first reads the documents, so it gets nothing under /kaniko, where the credentials are. */
static struct json *split_stages(
	struct arena *a, const struct job *j, struct json *second, struct json *volumes)
{
	struct json *all = json_dup(a, json_get(second, "volumeMounts"));
	struct json *mounts = json_array(a);
	struct json *env = expected_hashes(a, j->request);

	json_add(volumes, json_format(a, "{'name':'out','emptyDir':{}}"));
	json_set(a, second, "volumeMounts", all);
	json_add(all, json_format(a, "{'name':'out','mountPath':'/out'}"));
	json_foreach (m, all)
		if (!str_starts(json_get_str(m, "mountPath"), "/kaniko/"))
			json_add(mounts, json_dup(a, m));
	json_set(a, second, "command",
		json_format(a, "['/kaniko/append',%s,%s,%s]", j->recipe->runtime_image,
			BUNDLE_OUTPUT, BUNDLE_IN_IMAGE));
	json_set(a, second, "securityContext",
		json_format(a,
			"{'runAsNonRoot':true,'runAsUser':%j,'allowPrivilegeEscalation':false,'capabilities':{'drop':['ALL']}}",
			j->cluster_user_ids ? NULL : json_number(a, 10001)));
	if (j->is_side_by_side) {
		json_set(a, second, "env", json_format(a, "[" PROOF_PIPE "]"));
		json_add(env, json_format(a, PROOF_PIPE));
	}
	return json_format(a,
		"{'name':'" CONTAINER_COMPILE
		"','image':%s,'command':['/usr/bin/build-gateway','/usr/wso2','/out'],"
		"'env':%j,'terminationMessagePolicy':'FallbackToLogsOnError',"
		"'volumeMounts':%j,'resources':%j,'securityContext':%j}",
		j->recipe->toolkit_image, env, mounts, json_get(second, "resources"),
		json_get(second, "securityContext"));
}

/* ---- the Job ---- */

static struct json *labels(struct arena *a, const struct job *j)
{
	struct json *l = json_object(a);
	const char *name = fitted(a, j->api, "-job", NAME_MAX_CHARS);

	json_set_str(a, l, "app.kubernetes.io/name", name);
	json_set_str(a, l, LABEL_PART_OF, PART_OF);
	json_set_str(a, l, LABEL_INPUT_HASH, job_hash_label(a, j->request->input_hash));
	/* On the pod too: who sees it end knows whose build it was. */
	json_set_str(a, l, LABEL_OWNER_KIND, "api");
	json_set_str(a, l, LABEL_OWNER_NAMESPACE, j->api_ns);
	if (strlen(j->api) <= NAME_MAX_CHARS)
		json_set_str(a, l, LABEL_OWNER, j->api);
	return l;
}

/* Of the Job and of its pod: each says for which request it is. */
static void annotate(struct arena *a, const struct job *j, struct json *annotations)
{
	json_set_str(a, annotations, ANNOTATION_IMAGE, j->request->image);
	if (*j->force)
		json_set_str(a, annotations, ANNOTATION_FORCE, j->force);
}

static struct json *pod_annotations(struct arena *a, const struct job *j)
{
	struct json *annotations = json_object(a);

	json_set_str(a, annotations, "sidecar.istio.io/inject", "false");
	json_set_str(a, annotations, ANNOTATION_CA, j->ca);
	annotate(a, j, annotations);
	return annotations;
}

static struct json *pod_template(struct arena *a, const struct job *j)
{
	struct json *volumes = json_array(a);
	struct json *mounts = json_array(a);
	struct json *pull = json_array(a);
	struct json *init = json_array(a);
	struct json *containers = json_array(a);
	struct json *kaniko;
	struct json *compile;

	add_volumes(a, j, volumes, mounts);
	kaniko = container(a, j, mounts, mount_what_administrators_want(a, j, volumes, mounts));
	compile = j->rootless ? split_stages(a, j, kaniko, volumes) : NULL;
	json_add(containers, kaniko);
	if (compile)
		json_add(j->is_side_by_side ? containers : init, compile);
	if (j->credentials)
		json_add(pull, json_format(a, "{'name':%s}", j->credentials));
	return json_format(a,
		"{'metadata':{'labels':%j,'annotations':%j},"
		"'spec':{'restartPolicy':'Never','activeDeadlineSeconds':%d,"
		"'automountServiceAccountToken':false,'enableServiceLinks':false,"
		"'terminationGracePeriodSeconds':1,"
		"'securityContext':{'seccompProfile':{'type':'RuntimeDefault'}},"
		"'imagePullSecrets':%j,'serviceAccountName':%s,'initContainers':%j,'containers':%j,'volumes':%j}}",
		labels(a, j), pod_annotations(a, j), POD_DEADLINE_S, pull, j->service_account,
		json_len(init) > 0 ? init : NULL, containers, volumes);
}

struct json *job_manifest(struct arena *a, const struct job *j)
{
	struct json *job = json_format(a,
		"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'labels':%j,"
		"'annotations':{}},'spec':{'backoffLimit':0,'activeDeadlineSeconds':%d,"
		"'ttlSecondsAfterFinished':%d,'template':%j}}",
		j->name, labels(a, j), JOB_DEADLINE_S, KEEP_FINISHED_S, pod_template(a, j));
	struct json *meta = json_sub(a, job, "metadata");

	annotate(a, j, json_sub(a, meta, "annotations"));
	json_set_str(a, json_sub(a, meta, "labels"), LABEL_BUILD_STATE,
		j->queued_at ? "queued" : "running");
	json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_CONFIG, j->config);
	if (j->build_namespace) {
		json_set_str(a, meta, "namespace", j->build_namespace);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_OWNER, j->api);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_DOCUMENTS,
			arena_printf(a, "%zu", j->request->definitions.n));
	}
	if (j->queued_at) {
		json_set_bool(a, json_sub(a, job, "spec"), "suspend", true);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_QUEUED_AT,
			arena_printf(a, "%lld", (long long)j->queued_at));
	}
	return job;
}
