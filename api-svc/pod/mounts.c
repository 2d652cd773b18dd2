#include "api-svc/pod/mounts.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* On pods: of mounted contents that only a new pod sees. */
#define ANNOTATION_MOUNTS "apim.wso2.com/mounts"
#define REVOKED_FOLDER "/etc/gateway/revoked"

enum {
	CONFIGURATION_TEXT = 128 * 1024,
	HASH_DIGITS = 16,
	MAX_HASHED = 64 * 1024,
};

static const struct json *source(const struct inputs *in, const struct conf_mount *m)
{
	return world_get(in->world, m->kind, m->ns, m->name);
}

static const struct json *live_template(const struct inputs *in)
{
	return json_path(
		world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec", "template", NULL);
}

/* A typing error in the namespace's own configuration takes no mount from a gateway. Among the live
 * ones may be Secrets. With tenant isolation it must not hold back the administrator's mounts:
 * see own_mounts_keep. */
static bool mounts_are_kept(const struct inputs *in)
{
	return in->own_findings.all.n > 0 && live_template(in) && !in->no_credentials &&
	       !in->conf.tenant_isolation;
}

void mounts_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_CONFIG_MAP, in->ns, conf_object_name(CONF_MOUNTS));
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		need_input(n, m->kind, m->ns, m->name);
}

static const struct json *live_gateway(const struct inputs *in)
{
	json_foreach (c, json_path(live_template(in), "spec", "containers", NULL))
		if (str_eq(json_get_str(c, "name"), names_gateway_container(in->arena, in->name)))
			return c;
	return NULL;
}

static bool is_mount(const struct json *v)
{
	const char *name = json_get_str(v, "name");

	return name && str_starts(name, "mount-");
}

/* The entry that made a mount of the live gateway; NULL: none of the API's namespace. */
static struct conf_mount *live_own_mount(const struct inputs *in, const struct json *mount)
{
	const char *copy = arena_printf(in->arena, "%s" CONF_MOUNT_COPY, in->name);

	json_foreach (v, json_path(live_template(in), "spec", "volumes", NULL)) {
		const char *secret = json_get_str(json_get(v, "secret"), "secretName");
		const char *name = secret ? secret : json_get_str(json_get(v, "configMap"), "name");
		const enum kind kind = secret ? KIND_SECRET : KIND_CONFIG_MAP;
		struct conf_mount *m;

		if (!is_mount(v) || !str_eq(json_get_str(v, "name"), json_get_str(mount, "name")) ||
			!name || str_starts(name, copy))
			continue;
		m = arena_alloc(in->arena, sizeof(*m));
		*m = (struct conf_mount){ .kind = kind,
			.mounted_as = kind,
			.name = name,
			.ns = in->ns,
			.path = json_get_str(mount, "mountPath"),
			.sub_path = json_get_str(mount, "subPath") };
		return m;
	}
	return NULL;
}

/* Otherwise a typing error would drop the list of revoked tokens. */
static void own_mounts_keep(struct inputs *in)
{
	struct conf former = { 0 };
	struct findings ignored;

	json_foreach (mount, json_get(live_gateway(in), "volumeMounts")) {
		struct conf_mount *m = live_own_mount(in, mount);

		if (m)
			vec_add(in->arena, &former.mounts, m);
	}
	findings_init(&ignored, in->arena);
	conf_add_own_mounts(in->arena, &in->conf, &former, &ignored);
}

/* The entry that a gateway reads from a mount; NULL: any. */
static const char *expected_entry(const struct conf_mount *m)
{
	if (m->sub_path || m->kaniko)
		return m->sub_path;
	if (str_eq(m->path, REVOKED_FOLDER))
		return "list";
	return str_eq(m->path, "/etc/gateway/tls") ? "tls.crt" : NULL;
}

static void entries_check(struct inputs *in, const struct conf_mount *m, const struct json *object)
{
	const char *what = arena_printf(in->arena, "%s \"%s\"", kind_info(m->kind)->kind, m->name);
	const char *key = expected_entry(m);

	if (key && !json_path(object, "data", key, NULL) &&
		!json_path(object, "binaryData", key, NULL))
		finding_add(&in->findings, FINDING_ADJUSTED, what,
			"has no entry \"%.100s\", so its mount at %s has no effect; add or rename the entry",
			key, m->path);
	else if (m->path && str_starts(m->path, REVOKED_FOLDER "/") &&
		 !str_eq(m->path, REVOKED_FOLDER "/list"))
		finding_add(&in->findings, FINDING_ADJUSTED, what,
			"is mounted at %s, but a gateway reads only " REVOKED_FOLDER
			"/list; correct mountLocation",
			m->path);
}

void mounts_validate(struct inputs *in)
{
	if (in->conf.tenant_isolation && in->own_findings.all.n > 0 && !in->no_credentials)
		own_mounts_keep(in);
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts) {
		const struct object *o = world_find(in->world, m->kind, m->ns, m->name);

		if (o && o->json)
			entries_check(in, m, o->json);
		else if (o)
			inputs_problem(in, PROBLEM_UNRESOLVED,
				m->kind == KIND_SECRET ? REASON_SECRET_NOT_FOUND
						       : REASON_CONFIG_MAP_NOT_FOUND,
				"%s \"%s\" not found in namespace \"%s\"; ConfigMap \"%s\" mounts it: create it, or remove that mount",
				kind_info(m->kind)->kind, m->name, m->ns,
				conf_object_name(CONF_MOUNTS));
	}
}

/* ---- copies ---- */

static struct json *as_secret_data(struct arena *a, const struct json *config_map)
{
	struct json *data = json_object(a);

	json_foreach (e, json_get(config_map, "data"))
		if (json_is_str(e))
			json_set_str(a, data, json_key(e),
				base64_encode(a, json_str(e), strlen(json_str(e))));
	json_foreach (e, json_get(config_map, "binaryData"))
		json_set_str(a, data, json_key(e), json_str(e));
	return data;
}

static void copy(struct plan *p, const struct inputs *in, const struct conf_mount *m)
{
	const struct json *from = source(in, m);

	if (!from)
		return;
	if (m->mounted_as != m->kind)
		from = json_format(p->arena, "{'data':%j}", as_secret_data(p->arena, from));
	plan_apply_secret(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':%s,'metadata':{'name':%s},'type':%s,'data':%j,'binaryData':%j}",
			kind_info(m->mounted_as)->kind, conf_mount_name(p->arena, m, in->name),
			m->mounted_as == KIND_SECRET ? "Opaque" : NULL, json_get(from, "data"),
			json_get(from, "binaryData")),
		m->kind == KIND_SECRET ? from : NULL);
}

/* A ConfigMap with one mount as a folder and another as a variable is copied once. */
void mounts_apply(struct plan *p, const struct inputs *in)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts) {
		const char *name = conf_mount_name(p->arena, m, in->name);
		struct child c;

		if (m->copied && (m->kaniko || in->gateways.has_own_pods) &&
			!plan_apply_find(p, m->mounted_as, name) &&
			(inputs_are_valid(in) || world_child(p->world, m->mounted_as, name, &c)))
			copy(p, in, m);
	}
}

void mounts_finish(struct plan *p, const struct inputs *in, bool rolled_out)
{
	const char *prefix = arena_printf(p->arena, "%s" CONF_MOUNT_COPY, in->name);

	if (!inputs_are_valid(in))
		mounts_apply(p, in);
	if (!rolled_out || mounts_are_kept(in))
		return;
	json_foreach (c, json_path(p->world->root, "status", "children", NULL)) {
		enum kind kind = kind_by_name(json_get_str(c, "kind"));
		const char *name = json_get_str(c, "name");

		if ((kind == KIND_CONFIG_MAP || kind == KIND_SECRET) && name &&
			str_starts(name, prefix) && !plan_apply_find(p, kind, name))
			plan_delete(p, (struct ref){ kind, in->ns, name }, NULL);
	}
}

/* ---- in the pod ---- */

const struct json *mounts_of_build(const struct inputs *in)
{
	struct json *list = json_array(in->arena);

	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (m->kaniko)
			json_add(list, json_prune(json_format(in->arena,
					       "{'kind':%s,'name':%s,'path':%s,'subPath':%s}",
					       kind_info(m->mounted_as)->kind,
					       conf_mount_name(in->arena, m, in->name), m->path,
					       m->sub_path)));
	return json_len(list) > 0 ? list : NULL;
}

static struct json *variables(struct arena *a, const struct conf_mount *m, const char *name)
{
	return m->mounted_as == KIND_SECRET ? json_format(a, "{'secretRef':{'name':%s}}", name)
					    : json_format(a, "{'configMapRef':{'name':%s}}", name);
}

static struct json *volume(
	struct arena *a, const struct conf_mount *m, const char *name, const char *object)
{
	return m->mounted_as == KIND_SECRET
		       ? json_format(a, "{'name':%s,'secret':{'secretName':%s}}", name, object)
		       : json_format(a, "{'name':%s,'configMap':{'name':%s}}", name, object);
}

/* Of contents that do not change in a running pod; NULL: there are none. */
static const char *hash(const struct inputs *in)
{
	struct str s;

	str_init(&s, in->arena, MAX_HASHED);
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts) {
		const struct json *o = source(in, m);

		if (m->kaniko || (m->path && !m->sub_path) || !o)
			continue;
		if (m->kind == KIND_SECRET && meta_uid(o))
			str_add(&s, meta_uid(o)); /* readers of the pod cannot test guesses */
		str_add(&s, json_sha256(in->arena,
				    json_format(in->arena, "[%j,%j]", json_get(o, "data"),
					    json_get(o, "binaryData"))));
	}
	return s.len == 0 ? NULL
			  : arena_dupn(in->arena, sha256_hex(in->arena, s.ptr, s.len), HASH_DIGITS);
}

/* Without what the API server adds. */
static struct json *volume_as_applied(struct arena *a, const struct json *live)
{
	struct json *volume = json_dup(a, live);

	json_remove(json_sub(a, volume, json_get(volume, "secret") ? "secret" : "configMap"),
		"defaultMode");
	return volume;
}

static void keep_mounts(const struct inputs *in, struct pod *pod)
{
	const struct json *spec = json_get(live_template(in), "spec");
	const struct json *gateway = live_gateway(in);
	struct arena *a = in->arena;

	json_foreach (v, json_get(spec, "volumes"))
		if (is_mount(v))
			json_add(pod->volumes, volume_as_applied(a, v));
	json_foreach (m, json_get(gateway, "volumeMounts"))
		if (is_mount(m))
			json_add(pod->mounts, json_dup(a, m));
	json_set(a, pod->gateway, "envFrom", json_dup(a, json_get(gateway, "envFrom")));
	json_set(a, pod->spec, "hostAliases", json_dup(a, json_get(spec, "hostAliases")));
	json_set_str(a, pod->annotations, ANNOTATION_MOUNTS,
		meta_annotation(live_template(in), ANNOTATION_MOUNTS));
}

void mounts_fill(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;
	struct json *env_from = json_array(a);
	size_t number = 0;

	if (mounts_are_kept(in)) {
		keep_mounts(in, pod);
		return;
	}
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts) {
		const char *object = conf_mount_name(a, m, in->name);

		if (m->kaniko)
			continue;
		if (m->path)
			pod_mount(pod, volume(a, m, arena_printf(a, "mount-%zu", ++number), object),
				m->path, m->sub_path);
		else
			json_add(env_from, variables(a, m, object));
	}
	json_set(a, pod->gateway, "envFrom", json_len(env_from) > 0 ? env_from : NULL);
	json_set(a, pod->spec, "hostAliases", json_dup(a, in->conf.host_aliases));
	json_set_str(a, pod->annotations, ANNOTATION_MOUNTS, hash(in));
}

/* The namespace's own mgw-deployment-configs: its people see the API, not operator-status. */
struct check mounts_check(const struct inputs *in)
{
	bool keeps = mounts_are_kept(in);
	struct str s;

	str_init(&s, in->arena, CONFIGURATION_TEXT);
	vec_foreach (const struct finding *, x, &in->own_findings.all) {
		/* After it stands what a gateway without former mounts gets. */
		const char *end = keeps ? strrchr(x->message, ';') : NULL;

		str_addf(&s, "; %s: %.*s", x->path,
			(int)(end ? (size_t)(end - x->message) : strlen(x->message)), x->message);
	}
	if (s.len > 0)
		return check_failed(in->arena, COND_CONFIGURATION_VALID,
			REASON_INVALID_CONFIGURATION, PATIENCE_NONE,
			"ConfigMap \"%s\" of namespace \"%s\" has errors%s%.900s",
			conf_object_name(CONF_MOUNTS), in->ns,
			live_template(in) && !in->no_credentials
				? ", and the gateway keeps its mounts until they are corrected"
				: "",
			s.ptr);
	return CHECK_NONE;
}
